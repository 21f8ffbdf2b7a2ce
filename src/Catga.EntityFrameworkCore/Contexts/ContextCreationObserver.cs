using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Replaces a context's registration, and reports each context that it creates to the scope.</summary>
internal sealed class ContextCreationObserver(Func<IServiceProvider, object> create)
{
    /// <summary>Makes each scope track its contexts. This applies only to contexts registered so far.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        services.AddScoped<ScopeContexts>();
        services.AddSingleton<Container>();

        // An application can hide a context behind a custom interface, and create it with a factory.
        HashSet<Type> interfaces =
        [
            .. services.Where(IsUnseen).Select(service => service.ImplementationType ?? service.ServiceType)
                .SelectMany(context => context.GetInterfaces()).Except(typeof(DbContext).GetInterfaces()),
        ];
        (int, ServiceDescriptor)[] contexts =
        [
            .. services.Index().Where(each =>
                IsUnseen(each.Item) || (IsInScope(each.Item) && interfaces.Contains(each.Item.ServiceType))),
        ];
        foreach ((int place, ServiceDescriptor context) in contexts)
        {
            ContextCreationObserver observer = new(context.ImplementationFactory ?? AddHidden(services, context));
            services[place] = new(context.ServiceType, observer.Create, context.Lifetime);
        }
    }

    /// <summary>Whether a service is a context that the scopes do not track.</summary>
    internal static bool IsUnseen(ServiceDescriptor service) =>
        IsInScope(service)
        && (service.ImplementationType ?? service.ServiceType).IsAssignableTo(typeof(DbContext))
        && service.ImplementationFactory?.Target is not ContextCreationObserver;

    private static bool IsInScope(ServiceDescriptor service) =>
        service is { IsKeyedService: false, Lifetime: not ServiceLifetime.Singleton }
        && !service.ServiceType.IsGenericTypeDefinition;

    // The container still chooses the constructor.
    private static Func<IServiceProvider, object> AddHidden(IServiceCollection services, ServiceDescriptor context)
    {
        object key = new();
        services.Add(new(typeof(object), key, context.ImplementationType!, context.Lifetime));
        return provider => provider.GetRequiredKeyedService<object>(key);
    }

    private object Create(IServiceProvider provider)
    {
        // A singleton can take a transient context, and has no scope.
        object service = create(provider);
        if (service is DbContext context && provider.GetRequiredService<Container>().Services != provider)
            provider.GetRequiredService<ScopeContexts>().Add(context);

        return service;
    }

    private sealed record Container(IServiceProvider Services);
}
