using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>A route in one container, together with what the application registered for it there.</summary>
internal sealed class BoundRoute(Type messageType, Route route, ServiceLifetime lifetime)
{
    /// <summary>The message type. It differs from the route's if only the request's base class has a handler.</summary>
    internal Type MessageType { get; } = messageType;

    internal Route Route { get; } = route;

    internal int Slot { get; } = route.Slot;

    /// <summary>The lifetime of the route's chain: the shortest lifetime of its handlers and behaviors.</summary>
    internal ServiceLifetime Lifetime { get; } = lifetime;

    /// <summary>The service that the application registered to replace the route's own handler, if any.</summary>
    internal Type? ReplacementHandler { get; init; }

    /// <summary>The behaviors of a request, in the order in which they run.</summary>
    internal BehaviorPart[] Behaviors { get; init; } = [];

    /// <summary>True when run-time registrations change the chain, so the generated one cannot be used.</summary>
    internal bool IsChanged { get; init; }

    /// <summary>Whether the handler is resolved when the behaviors call it, and not before they run.</summary>
    internal bool IsLazy { get; init; }

    /// <summary>The observer of the request's calls; null if there is none.</summary>
    internal ChainObserver? Observer { get; init; }

    /// <summary>A notification's handlers in running order, including those of its base types and interfaces.</summary>
    internal IReadOnlyList<NotificationSubscription> Subscriptions { get; init; } = [];

    /// <summary>Whether the scopes that create the handlers have an <see cref="IPublicationObserver"/>.</summary>
    internal bool IsWatched { get; init; }

    /// <summary>Creates the handlers of a subscription.</summary>
    /// <remarks>A class that is also registered under its interface must not run twice, or after its removal.</remarks>
    internal IEnumerable<object> ResolveHandlers(NotificationSubscription subscription, IServiceProvider services) =>
        subscription.Handler is null ? ResolveOthers(subscription, services) : subscription.Resolve(services);

    private IEnumerable<object> ResolveOthers(NotificationSubscription subscription, IServiceProvider services) =>
        subscription.Resolve(services).Where(instance =>
            !Subscriptions.Any(each => each.Handler?.Type == instance.GetType())
            && !services.GetRequiredService<RouteCatalog>()
                .IsRemoved(subscription.NotificationType, instance.GetType()));
}
