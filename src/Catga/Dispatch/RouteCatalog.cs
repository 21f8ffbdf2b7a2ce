using System.Collections.Concurrent;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Catga.Dispatch;

/// <summary>The mediator's registrations in one service collection: modules, routes and run-time additions.</summary>
internal sealed class RouteCatalog(IServiceCollection services)
{
    private readonly HashSet<Type> _modules = [];
    private readonly Dictionary<Type, Route> _routes = [];
    private readonly Dictionary<Type, ChainPart> _handlersByHand = [];
    private readonly List<RunTimeBehavior> _runTimeBehaviors = [];
    private readonly List<Type> _enqueuedMessages = [];
    private readonly List<RemovedHandler> _removedHandlers = [];
    private readonly ConcurrentDictionary<HandlerRoute, KnownChain> _chains = new();
    private int _registrations;

    /// <summary>The routes, in the order in which their messages were first registered.</summary>
    internal IReadOnlyCollection<Route> Routes => _routes.Values;

    /// <summary>Whether the application has called <c>AddCatga</c>, or has registered a handler by hand.</summary>
    internal bool HasModules => _modules.Count > 0 || _routes.Values.Any(route => !route.IsInternal);

    /// <summary>The messages that the modules put into their outbox. Some may have no route.</summary>
    internal IReadOnlyCollection<Type> EnqueuedMessages => _enqueuedMessages;

    /// <summary>The service collection. It is read late, as a chain's lifetime depends on all registrations.</summary>
    internal IServiceCollection Services => services;

    /// <summary>Finds the collection's catalog, or else creates it and registers the mediator's services.</summary>
    internal static RouteCatalog Of(IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        foreach (ServiceDescriptor descriptor in services)
        {
            if (descriptor.ServiceType == typeof(RouteCatalog))
                return (RouteCatalog)descriptor.ImplementationInstance!;
        }

        RouteCatalog catalog = new(services);
        catalog.RegisterMediator();
        return catalog;
    }

    /// <summary>Creates a request's observer from its route and behaviors; null if requests are not observed.</summary>
    internal Func<HandlerRoute, BehaviorPart[], ChainObserver?>? FindObserver { get; set; }

    /// <inheritdoc cref="BoundRoute.IsLazy"/>
    internal bool HasLazyHandlers { get; set; }

    /// <summary>Whether the mediator of the root provider creates a scope for each message.</summary>
    internal bool OpensScopes { get; set; } = true;

    /// <summary>Turns off a notification handler, including its later registrations.</summary>
    internal void RemoveHandler(Type notification, Type handler)
    {
        _removedHandlers.Add(new(notification, handler));
        (Find(notification) as NotificationRoute)?.Remove(each => each.Handler?.Type == handler);
    }

    internal bool IsRemoved(Type notification, Type? handler) => _removedHandlers.Contains(new(notification, handler));

    internal void Add(CatgaModule module) => Add(module, new ChainPartRegistrar(services));

    internal void Add(Route route) => Add(route, new ChainPartRegistrar(services));

    /// <summary>Adds the route of a handler that the application registered. It replaces a module's handler.</summary>
    internal void AddByHand(HandlerRoute route)
    {
        ChainPartRegistrar parts = new(services);
        route.Register(parts);
        Add(route, parts);
        _handlersByHand[route.MessageType] = route.Handler;
    }

    /// <summary>Finds the route of a message type; null when there is none.</summary>
    internal Route? Find(Type messageType) => _routes.GetValueOrDefault(messageType);

    /// <summary>The handler that the application registered itself for a request; null when there is none.</summary>
    internal ChainPart? HandlerByHand(Type messageType) => _handlersByHand.GetValueOrDefault(messageType);

    /// <summary>Lists the classes that handle a message. A request has one.</summary>
    internal IEnumerable<ChainPart> HandlersOf(Route route) => route is HandlerRoute request
        ? [HandlerByHand(route.MessageType) ?? request.Handler]
        : ((NotificationRoute)route).Subscriptions.Select(subscription => subscription.Handler).OfType<ChainPart>();

    /// <summary>Whether the chain of a request contains a behavior, such as <c>OutboxBehavior&lt;,&gt;</c>.</summary>
    internal bool HasBehavior(HandlerRoute route, Type behavior) =>
        Array.Exists(BehaviorsOf(route), part => part.Is(behavior));

    /// <summary>Whether a request can be forwarded to the leader or to an owner.</summary>
    internal bool IsForwarded(HandlerRoute route) =>
        HasBehavior(route, typeof(Cluster.ForwardToLeaderBehavior<,>))
        || HasBehavior(route, typeof(Cluster.ForwardToOwnerBehavior<,>));

    /// <summary>The behaviors that the application added at run time.</summary>
    internal IReadOnlyList<RunTimeBehavior> RunTimeBehaviors => _runTimeBehaviors;

    internal void Add(RunTimeBehavior behavior)
    {
        new ChainPartRegistrar(services).Add(behavior.Service);
        _runTimeBehaviors.Add(behavior);
    }

    /// <summary>
    /// Lists all behaviors of a request in the order in which they run. If none was added at run time, the result
    /// is the array of the route itself. <paramref name="declaredOnly"/> omits the behaviors that Catga adds
    /// because of the others.
    /// </summary>
    internal BehaviorPart[] BehaviorsOf(HandlerRoute route, bool declaredOnly = false)
    {
        if (_runTimeBehaviors.Count == 0)
            return route.Behaviors;

        // Each startup check asks for every chain. Any registration can change a chain.
        int version = _registrations + _runTimeBehaviors.Count + services.Count;
        if (!_chains.TryGetValue(route, out KnownChain? known) || known.Version != version)
        {
            BehaviorPart?[] parts =
                [.. _runTimeBehaviors.Select(each => each.DependsOnChain ? null : each.PartFor(route))];
            _chains[route] = known = new(version, parts, Merge(parts));
        }

        return declaredOnly ? known.Declared : known.All ??= Merge(
            _runTimeBehaviors.Zip(known.Parts, (each, part) => each.DependsOnChain ? each.PartFor(route) : part));

        BehaviorPart[] Merge(IEnumerable<BehaviorPart?> parts) =>
            BehaviorOrdering.Merge(route.Behaviors, parts.OfType<BehaviorPart>()) is var all
            && all.Length == route.Behaviors.Length ? route.Behaviors : all;
    }

    // The descriptors are created here, because each generic method that created one would be JIT-compiled at startup.
    private void RegisterMediator()
    {
        services.Add(new ServiceDescriptor(typeof(RouteCatalog), this));
        services.Add(new ServiceDescriptor(
            typeof(MediatorRoot), provider => new MediatorRoot(this, provider), ServiceLifetime.Singleton));
        services.Add(new ServiceDescriptor(typeof(IMediator), typeof(Mediator), ServiceLifetime.Transient));
        services.Add(new ServiceDescriptor(typeof(ISender), typeof(Mediator), ServiceLifetime.Transient));
        services.Add(new ServiceDescriptor(typeof(IPublisher), typeof(Mediator), ServiceLifetime.Transient));
        services.TryAdd(new ServiceDescriptor(
            typeof(INotificationPublisher), typeof(SequentialPublisher), ServiceLifetime.Singleton));
        services.Add(new ServiceDescriptor(typeof(IHostedService), typeof(ChainReport), ServiceLifetime.Singleton));
        services.Add(
            new ServiceDescriptor(typeof(IHostedService), typeof(StartupCheckRunner), ServiceLifetime.Singleton));
        services.Add(new ServiceDescriptor(typeof(IStartupCheck), typeof(SettingsCheck), ServiceLifetime.Singleton));
        services.Add(new ServiceDescriptor(typeof(SettingsSection), DashboardLinkSettings.Section));
        services.Add(
            new ServiceDescriptor(typeof(IStartupCheck), typeof(HandlerRequirementCheck), ServiceLifetime.Singleton));
        services.Add(
            new ServiceDescriptor(typeof(IStartupCheck), typeof(HandlerLifetimeCheck), ServiceLifetime.Singleton));
        services.Add(
            new ServiceDescriptor(typeof(IStartupCheck), typeof(BehaviorRegistrationCheck), ServiceLifetime.Singleton));
    }

    private void Add(CatgaModule module, ChainPartRegistrar parts)
    {
        if (!_modules.Add(module.GetType()))
            return;

        foreach (CatgaModule reference in module.References)
            Add(reference, parts);
        _registrations++;
        foreach (Route route in module.CreateRoutes())
            AddRoute(route, parts);
        _enqueuedMessages.AddRange(module.EnqueuedMessages);
    }

    private void Add(Route route, ChainPartRegistrar parts)
    {
        _registrations++;
        AddRoute(route, parts);
    }

    // If a request has two handlers, the first one is used. A module's route still replaces a route that was registered
    // by hand, because only the module knows the behaviors. The handler of that route is remembered and still used. The
    // handlers of a notification are combined.
    private void AddRoute(Route route, ChainPartRegistrar parts)
    {
        if (route is NotificationRoute { Subscriptions: var subscriptions } added)
        {
            if (_removedHandlers.Count > 0)
                added.Remove(each => IsRemoved(each.NotificationType, each.Handler?.Type));
            foreach (NotificationSubscription subscription in subscriptions)
                subscription.Sequence = _registrations;
        }

        if (!_routes.TryGetValue(route.MessageType, out Route? existing) || IsMadeByHand(existing))
        {
            _routes[route.MessageType] = route;
            route.Register(parts);
        }
        else if (existing is NotificationRoute notification && route is NotificationRoute joining)
        {
            notification.Join(joining);
            joining.Register(parts);
        }
    }

    private bool IsMadeByHand(Route route) =>
        route is HandlerRoute { Handler: var handler } && ReferenceEquals(handler, HandlerByHand(route.MessageType));

    private sealed record KnownChain(int Version, BehaviorPart?[] Parts, BehaviorPart[] Declared)
    {
        internal BehaviorPart[]? All { get; set; }
    }

    private sealed record RemovedHandler(Type Notification, Type? Handler);
}
