using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>The data that all mediators of one container share: the routes and the container's own mediator.</summary>
/// <remarks>A route is bound when its message is first sent, so that an application starts quickly.</remarks>
internal sealed class MediatorRoot
{
    private readonly Lock _lock = new();
    private readonly RouteCatalog _catalog;
    private readonly IServiceProvider _services;
    private readonly RouteBinder _binder;
    private readonly RouteTable _routes = new();

    internal MediatorRoot(RouteCatalog catalog, IServiceProvider services)
    {
        IgnoredRegistrationCheck.Run(catalog);
        _catalog = catalog;
        _services = services;
        _binder = new RouteBinder(
            catalog, (IServiceProviderIsService?)services.GetService(typeof(IServiceProviderIsService)));
        Mediator = new Mediator(this, services);
    }

    /// <summary>The container's own mediator. It stores the chains that live as long as the container.</summary>
    internal Mediator Mediator { get; }

    /// <inheritdoc cref="RouteCatalog.OpensScopes"/>
    internal bool OpensScopes => _catalog.OpensScopes;

    /// <summary>True for the container's own services, and false for those of a scope.</summary>
    internal bool IsRootProvider(IServiceProvider services) => ReferenceEquals(services, _services);

    /// <summary>Finds the route of a request type, or else of its nearest base class that has a handler.</summary>
    internal BoundRoute FindRequest(Type requestType) => _routes.Find(requestType) ?? BindRequest(requestType);

    /// <summary>Finds the route of a notification type. A notification without handlers gets an empty route.</summary>
    internal BoundRoute FindNotification(Type notificationType) =>
        _routes.Find(notificationType)
        ?? Bind(
            notificationType,
            _catalog.Find(notificationType) ?? NotificationRoute.ForRuntimeType(notificationType));

    /// <summary>Finds or creates the route of a notification type that is known at compile time.</summary>
    internal BoundRoute FindNotification<TNotification>()
        where TNotification : INotification =>
        _routes.Find(typeof(TNotification))
        ?? Bind(typeof(TNotification), _catalog.Find(typeof(TNotification))
            ?? new NotificationRoute<TNotification>(MessageNames.Of(typeof(TNotification)), []));

    /// <summary>Binds the routes of all messages that have a handler.</summary>
    internal IEnumerable<BoundRoute> BindAll() => _catalog.Routes.Select(route => Bind(route.MessageType, route));

    private BoundRoute BindRequest(Type requestType)
    {
        for (Type? type = requestType; type is not null; type = type.BaseType)
        {
            if (_catalog.Find(type) is { } route)
                return Bind(requestType, route);
        }

        throw new MissingHandlerException(requestType);
    }

    private BoundRoute Bind(Type messageType, Route route)
    {
        lock (_lock)
        {
            if (_routes.Find(messageType) is { } existing)
                return existing;

            BoundRoute bound = _binder.Bind(messageType, route);
            _routes.Add(bound);
            return bound;
        }
    }
}
