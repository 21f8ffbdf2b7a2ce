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

        contexts = [.. services.Index().Where(each => IsUnseenKeyed(each.Item))];
        foreach ((int place, ServiceDescriptor keyed) in contexts)
            services[place] = new(keyed.ServiceType, keyed.ServiceKey, new KeyedObserver(keyed).Create, keyed.Lifetime);

        bool IsUnseenKeyed(ServiceDescriptor service) =>
            service is { IsKeyedService: true, Lifetime: not ServiceLifetime.Singleton } && !IsObserved(service)
            && service.ServiceType != typeof(object) && !service.ServiceType.IsGenericTypeDefinition
            && ((service.KeyedImplementationType ?? service.ServiceType).IsAssignableTo(typeof(DbContext))
                || interfaces.Contains(service.ServiceType));
    }

    internal static bool IsObserved(ServiceDescriptor service) => service.IsKeyedService
        ? service.KeyedImplementationFactory?.Target is KeyedObserver
        : service.ImplementationFactory?.Target is ContextCreationObserver;

    /// <summary>Whether a service is a context that the scopes do not track.</summary>
    internal static bool IsUnseen(ServiceDescriptor service) =>
        IsInScope(service)
        && (service.ImplementationType ?? service.ServiceType).IsAssignableTo(typeof(DbContext))
        && !IsObserved(service);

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

    private object Create(IServiceProvider provider) => Report(create(provider), provider);

    private static object Report(object service, IServiceProvider provider)
    {
        // A singleton can take a transient context, and has no scope.
        if (service is DbContext context && provider.GetRequiredService<Container>().Services != provider)
            provider.GetRequiredService<ScopeContexts>().Add(context);

        return service;
    }

    private sealed class KeyedObserver(ServiceDescriptor context)
    {
        internal object Create(IServiceProvider provider, object? key) => Report(
            context.KeyedImplementationFactory?.Invoke(provider, key)
                ?? ActivatorUtilities.CreateInstance(provider, context.KeyedImplementationType!),
            provider);
    }

    private sealed record Container(IServiceProvider Services);
}
