using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Determines from the service registrations which services a handler depends on transitively.</summary>
/// <param name="services">The registrations.</param>
/// <param name="isLeftOut">Selects the services to skip, along with their dependencies.</param>
internal sealed class ServiceGraph(IServiceCollection services, Func<ServiceDescriptor, bool> isLeftOut)
{
    /// <summary>Represents all scoped services when the registrations do not show which are used.</summary>
    internal static readonly Type Any = typeof(IServiceProvider);

    private readonly ILookup<Type, ServiceDescriptor> _descriptors = services.ToLookup(service => service.ServiceType);

    /// <summary>Lists the services, without loggers, options and the clock, which carry no state of a call.</summary>
    internal HashSet<Type> Reach(Type handler)
    {
        HashSet<Type> reached = [];
        try
        {
            AddReachable(handler, isInScope: true, reached);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // The application can run without the assemblies of a handler that it never uses.
            reached.Add(Any);
        }

        reached.Remove(handler);
        return reached;
    }

    private static bool IsStateless(Type service) => service == typeof(TimeProvider) || service.Namespace
        is "Microsoft.Extensions.Logging" or "Microsoft.Extensions.Options" or "Microsoft.Extensions.Configuration";

    private ServiceDescriptor[] Find(Type service) =>
    [
        .. _descriptors[service],
        .. service.IsConstructedGenericType ? _descriptors[service.GetGenericTypeDefinition()] : [],
    ];

    private void AddReachable(Type service, bool isInScope, HashSet<Type> reached)
    {
        ServiceDescriptor[] found = Find(service);
        if (IsStateless(service) || found.Any(isLeftOut) || (found.Length == 0 && !isInScope) || !reached.Add(service))
            return;

        if (found.Length == 0)
            reached.Add(Any);
        foreach (ServiceDescriptor each in found)
        {
            // A singleton cannot depend on scoped services.
            bool staysInScope = isInScope && each.Lifetime != ServiceLifetime.Singleton;
            if (!each.IsKeyedService && each.ImplementationType is { } implementation)
            {
                foreach (ParameterInfo need in implementation.GetConstructors().SelectMany(one => one.GetParameters()))
                    AddReachable(need.ParameterType, staysInScope, reached);
            }
            else if (staysInScope)
            {
                reached.Add(Any);
            }
        }
    }
}
