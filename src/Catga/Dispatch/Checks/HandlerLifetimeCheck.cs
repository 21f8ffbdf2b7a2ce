using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Dispatch;

/// <summary>Reports handlers whose instances are not those that the application expects, or live too long.</summary>
internal sealed class HandlerLifetimeCheck(RouteCatalog catalog) : IStartupCheck
{
    // This package references neither Blazor nor Entity Framework Core.
    private const string Circuits = "Microsoft.AspNetCore.Components.Server.Circuits";
    private const string Context = "Microsoft.EntityFrameworkCore.DbContext";

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        Dictionary<Type, ServiceDescriptor> services = [];
        foreach (ServiceDescriptor service in catalog.Services.Where(each => !each.IsKeyedService))
            services[service.ServiceType] = service;

        // A factory can return any instance, so only the classes that the container creates are checked.
        ServiceDescriptor[] handlers =
        [
            .. catalog.Routes.SelectMany(catalog.HandlersOf).Select(handler => services.GetValueOrDefault(handler.Type))
                .OfType<ServiceDescriptor>().Where(handler => handler.ImplementationType is not null).Distinct(),
        ];
        CheckHostedServices(report, handlers);
        if (services.Keys.Any(service => service.Namespace == Circuits))
            CheckCircuits(report, handlers, services);
        if (!catalog.OpensScopes && report.Call is { } call)
        {
            report.Add(
                WarningCode.SharedRootScope,
                $"The application calls {call} and ResolveHandlersInCallerScope(), so messages sent outside a scope "
                + "share their scoped services, such as a DbContext. Remove ResolveHandlersInCallerScope().");
        }

        return default;
    }

    private static void CheckCircuits(
        StartupReport report, ServiceDescriptor[] handlers, Dictionary<Type, ServiceDescriptor> services)
    {
        string[] names =
        [
            .. from handler in handlers
               where handler.Lifetime == ServiceLifetime.Scoped
               from need in new ChainPart(handler.ImplementationType!, handler.Lifetime).Needs
               where services.GetValueOrDefault(need) is { Lifetime: ServiceLifetime.Transient } service
                   && IsContext(service.ImplementationType ?? need)
               select TypeNames.Of(handler.ServiceType),
        ];
        if (names.Length > 0)
        {
            report.Add(
                WarningCode.ContextKeptByCircuit,
                "In a Blazor circuit, these scoped handlers keep their transient DbContext and its stale entities: "
                + $"{StartupReport.List(names)}. Add [assembly: Lifetime(ServiceLifetime.Transient)] to their project, "
                + "or send each message in a new scope.");
        }
    }

    private static bool IsContext(Type? type) =>
        type is not null && (type.FullName == Context || IsContext(type.BaseType));

    private void CheckHostedServices(StartupReport report, ServiceDescriptor[] handlers)
    {
        foreach (ServiceDescriptor hosted in catalog.Services)
        {
            if (hosted.ServiceType != typeof(IHostedService) || hosted.IsKeyedService)
                continue;

            // A hosted service from a factory can be the handler's instance, but only if the handler is a singleton.
            Type? type = hosted.ImplementationType ?? hosted.ImplementationInstance?.GetType()
                ?? hosted.ImplementationFactory?.GetType().GenericTypeArguments[1];
            if (Array.Find(handlers, each => each.ServiceType == type) is { } handler
                && (hosted.ImplementationFactory is null || handler.Lifetime != ServiceLifetime.Singleton))
            {
                string name = TypeNames.Of(handler.ServiceType);
                report.Add(
                    WarningCode.HostedHandler,
                    $"{name} is a hosted service and a handler, but its messages go to a second instance that never "
                    + $"starts. Register it with AddSingleton<{name}>() and "
                    + $"AddHostedService(services => services.GetRequiredService<{name}>()).");
            }
        }
    }
}
