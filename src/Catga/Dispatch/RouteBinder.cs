using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>
/// Combines the routes with the registrations of one container: lifetimes, replaced handlers, and behaviors that were
/// added at run time.
/// </summary>
internal sealed class RouteBinder
{
    private readonly RouteCatalog _catalog;
    private readonly IServiceProviderIsService? _isService;

    // The values are descriptors and not lifetimes, because the runtime contains compiled code for a dictionary of
    // objects, but not for one of enum values.
    private readonly Dictionary<Type, ServiceDescriptor> _services = [];

    internal RouteBinder(RouteCatalog catalog, IServiceProviderIsService? isService)
    {
        _catalog = catalog;
        _isService = isService;
        foreach (ServiceDescriptor descriptor in catalog.Services)
        {
            // All registered handlers of a notification run, so the shortest lifetime among them applies.
            if (!descriptor.IsKeyedService
                && (!_services.TryGetValue(descriptor.ServiceType, out ServiceDescriptor? known)
                    || descriptor.Lifetime > known.Lifetime))
            {
                _services[descriptor.ServiceType] = descriptor;
            }
        }
    }

    internal BoundRoute Bind(Type messageType, Route route) =>
        route is HandlerRoute handler
            ? BindRequest(messageType, handler)
            : BindNotification((NotificationRoute)route);

    private BoundRoute BindRequest(Type messageType, HandlerRoute route)
    {
        Type? replacement = ReplacementFor(route);
        BehaviorPart[] behaviors = _catalog.BehaviorsOf(route);
        ServiceLifetime lifetime = LifetimeOf(replacement ?? route.Handler.Type);
        for (int index = 0; index < behaviors.Length; index++)
        {
            if (behaviors[index].FindScoped(messageType) is { } scoped)
            {
                behaviors = [.. behaviors];
                behaviors[index] = scoped;
            }

            BehaviorPart behavior = behaviors[index];
            lifetime = Shorter(lifetime, behavior.Create is null ? LifetimeOf(behavior.Type) : behavior.Lifetime);
        }

        return new BoundRoute(messageType, route, lifetime)
        {
            ReplacementHandler = replacement,
            Behaviors = behaviors,
            IsLazy = _catalog.HasLazyHandlers,
            IsChanged =
                replacement is not null || _catalog.HasLazyHandlers || !ReferenceEquals(behaviors, route.Behaviors),
            Observer = _catalog.FindObserver?.Invoke(route, behaviors),
        };
    }

    // A handler that the application registered under the handler interface takes precedence over AddRequestHandler.
    private Type? ReplacementFor(HandlerRoute route)
    {
        if (IsRegistered(route.HandlerService))
            return route.HandlerService;
        Type? byHand = _catalog.HandlerByHand(route.MessageType)?.Type;
        return byHand == route.Handler.Type ? null : byHand;
    }

    private BoundRoute BindNotification(NotificationRoute route)
    {
        NotificationSubscription[] subscriptions = [.. SubscriptionsTo(route)];
        ServiceLifetime lifetime = ServiceLifetime.Singleton;
        foreach (NotificationSubscription subscription in subscriptions)
        {
            lifetime = Shorter(lifetime, LifetimeOf(subscription.Handler?.Type ?? subscription.HandlerService));
            if (subscription.NeedsKeyLock)
                lifetime = Shorter(lifetime, ServiceLifetime.Scoped); // Its transaction belongs to a scope.
        }

        return new BoundRoute(route.MessageType, route, lifetime)
        {
            Subscriptions = subscriptions,
            IsWatched = lifetime != ServiceLifetime.Singleton && _services.ContainsKey(typeof(IPublicationObserver)),
        };
    }

    // A class that handles a notification and its base type runs only once, as a handler of the most specific type.
    private IEnumerable<NotificationSubscription> SubscriptionsTo(NotificationRoute route)
    {
        IEnumerable<NotificationRoute> routes = _catalog.Routes
            .OfType<NotificationRoute>()
            .Where(candidate => candidate.MessageType.IsAssignableFrom(route.MessageType))
            .Append(route)
            .Distinct();
        List<NotificationSubscription> chosen = [];
        foreach (NotificationSubscription subscription in routes.SelectMany(SubscriptionsOf))
        {
            int same = chosen.FindIndex(other => other.Handler is { } part && part.Type == subscription.Handler?.Type);
            if (same < 0)
                chosen.Add(subscription);
            else if (chosen[same].NotificationType.IsAssignableFrom(subscription.NotificationType))
                chosen[same] = subscription;
        }

        return chosen
            .OrderBy(subscription => subscription.Order)
            .ThenBy(subscription => subscription.Sequence)
            .ThenBy(subscription => subscription.Handler?.Type.FullName, StringComparer.Ordinal);
    }

    private IEnumerable<NotificationSubscription> SubscriptionsOf(NotificationRoute route) =>
        IsRegistered(route.HandlerService) ? [.. route.Subscriptions, route.RegisteredByHand] : route.Subscriptions;

    private bool IsRegistered(Type service) => _isService?.IsService(service) ?? _services.ContainsKey(service);

    // A service that is missing in the service collection comes from another container. It is treated as scoped, so
    // that it is never kept for too long.
    private ServiceLifetime LifetimeOf(Type service) =>
        _services.TryGetValue(service, out ServiceDescriptor? descriptor)
        || (service.IsConstructedGenericType
            && _services.TryGetValue(service.GetGenericTypeDefinition(), out descriptor))
            ? descriptor.Lifetime
            : ServiceLifetime.Scoped;

    private static ServiceLifetime Shorter(ServiceLifetime left, ServiceLifetime right) => left > right ? left : right;
}
