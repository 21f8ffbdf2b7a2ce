using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Connects a notification to its handlers, from one assembly or from several.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class NotificationRoute : Route
{
    private readonly List<NotificationSubscription> _subscriptions;

    private protected NotificationRoute(
        Type messageType, string messageName, NotificationSubscription[] subscriptions)
        : base(messageType, messageName)
    {
        _subscriptions = [.. subscriptions];
    }

    /// <summary>The handlers of exactly this notification type, from all modules that were registered so far.</summary>
    internal IReadOnlyList<NotificationSubscription> Subscriptions => _subscriptions;

    /// <summary>The handlers that the application registered under this notification's handler interface.</summary>
    internal abstract NotificationSubscription RegisteredByHand { get; }

    internal sealed override void Register(ChainPartRegistrar parts)
    {
        foreach (NotificationSubscription subscription in _subscriptions)
        {
            if (subscription.Handler is { } handler)
                parts.Add(handler);
        }
    }

    /// <summary>Adds the handlers that another module has for the same notification.</summary>
    internal virtual void Join(NotificationRoute other) => _subscriptions.AddRange(other._subscriptions);

    internal void Remove(Predicate<NotificationSubscription> isRemoved) => _subscriptions.RemoveAll(isRemoved);

    /// <summary>Creates a route for a notification type for which no code was generated.</summary>
    internal static NotificationRoute ForRuntimeType(Type messageType) =>
        new NotificationRoute<INotification>(messageType, ChainTypeIndexAllocator.Take());
}

/// <summary>Connects a notification to its handlers.</summary>
/// <typeparam name="TNotification">The type of the notification.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public class NotificationRoute<TNotification> : NotificationRoute
    where TNotification : INotification
{
    private readonly List<NotificationRoute<TNotification>> _generatedRoutes;
    private readonly int? _slot;

    /// <summary>Creates a route for the handlers of one assembly.</summary>
    /// <param name="messageName">The name that identifies the notification outside this process.</param>
    /// <param name="subscriptions">The handlers of exactly this notification type.</param>
    public NotificationRoute(string messageName, NotificationSubscription[] subscriptions)
        : base(typeof(TNotification), messageName, subscriptions)
    {
        _generatedRoutes = [this];
    }

    internal NotificationRoute(Type messageType, int slot)
        : base(messageType, MessageNames.Of(messageType), [])
    {
        _generatedRoutes = [this];
        _slot = slot;
    }

    /// <summary>
    /// The handler classes that the generated chain calls, in order, including handlers of base types.
    /// </summary>
    protected virtual IReadOnlyList<Type> GeneratedHandlers => [];

    internal override int Slot => _slot ?? Slot<NotificationChain<TNotification>>.Number;

    internal override Type HandlerService => typeof(INotificationHandler<TNotification>);

    internal override NotificationSubscription RegisteredByHand =>
        new NotificationSubscription<TNotification>(handler: null, order: 0);

    /// <summary>Creates the chain that the generator wrote.</summary>
    /// <param name="instances">The instances of <see cref="GeneratedHandlers"/>, in the same order.</param>
    /// <param name="handlers">The same handlers, as handlers of this notification type.</param>
    /// <returns>The chain, or null when none was generated.</returns>
    protected virtual NotificationChain<TNotification>? CreateGeneratedChain(
        IReadOnlyList<object> instances, IReadOnlyList<INotificationHandler<TNotification>> handlers) => null;

    internal override void Join(NotificationRoute other)
    {
        base.Join(other);
        _generatedRoutes.Add((NotificationRoute<TNotification>)other);
    }

    internal override Chain CreateChain(BoundRoute bound, IServiceProvider services)
    {
        List<object> instances = [];
        List<INotificationHandler<TNotification>> handlers = [];
        foreach (NotificationSubscription subscription in bound.Subscriptions)
        {
            foreach (object instance in bound.ResolveHandlers(subscription, services))
            {
                object called = subscription.NeedsKeyLock
                    ? new KeyLockedHandler<TNotification>(
                        services.GetService<IKeyLockedHandlerRunner>(), subscription, instance)
                    : instance;
                instances.Add(called);
                handlers.Add(called as INotificationHandler<TNotification>
                    ?? new BaseTypeHandler<TNotification>(subscription, instance));
            }
        }

        IPublicationObserver? observer = bound.IsWatched ? services.GetRequiredService<IPublicationObserver>() : null;
        observer?.Watch(MessageType);

        INotificationPublisher publisher = services.GetRequiredService<INotificationPublisher>();
        NotificationChain<TNotification> chain = GeneratedChainFor(instances, handlers, publisher)
            ?? new PublisherNotificationChain<TNotification>([.. handlers], publisher);
        return observer is null ? chain : new ObservedNotificationChain<TNotification>(chain, observer);
    }

    internal override Chain CreateScopeOpeningChain(BoundRoute bound, IServiceScopeFactory scopes) =>
        new ScopeOpeningNotificationChain<TNotification>(this, bound, scopes);

    internal override Chain CreateTransientChain(BoundRoute bound, IServiceProvider services) =>
        new TransientNotificationChain<TNotification>(this, bound, services);

    // The generated chain calls the handlers of one assembly, one after the other. It can be used only if there are no
    // other handlers and the application uses the default publisher.
    private NotificationChain<TNotification>? GeneratedChainFor(
        List<object> instances, List<INotificationHandler<TNotification>> handlers, INotificationPublisher publisher)
    {
        if (publisher is not SequentialPublisher)
            return null;

        return _generatedRoutes
            .Find(route => route.GeneratedHandlers.SequenceEqual(instances.Select(instance => instance.GetType())))
            ?.CreateGeneratedChain(instances, handlers);
    }
}
