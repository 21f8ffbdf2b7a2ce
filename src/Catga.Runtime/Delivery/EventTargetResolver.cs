using System.Collections.Concurrent;
using System.Reflection;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Startup;

namespace Catga.Delivery;

/// <summary>Decides how an event is delivered to each handler, based on its attributes and the setup.</summary>
internal sealed class EventTargetResolver(
    RouteCatalog catalog,
    MediatorRoot mediator,
    IMessageRegistry registry,
    OneCallServiceRegistration? setup = null,
    OnlyLeaderWrites? leader = null) : IEventTargets
{
    private readonly ConcurrentDictionary<(Type, bool), EventTarget[]> _targets = new();

    internal bool HasTransactions { get; } =
        catalog.Services.Any(static service => service.ServiceType == typeof(ITransactionRunner));

    /// <summary>The handlers of all events that have a name in this process.</summary>
    internal IEnumerable<EventTarget> All => registry.Names.SelectMany(Of);

    private bool HasCluster => catalog.Services.Any(static service => service.ServiceType == typeof(IEventForwarder));

    public CommandTarget? Find(string name)
    {
        int end = name.LastIndexOf(EventTarget.Separator);
        return end > 0 ? Array.Find(Of(name[..end]), target => target.Name == name) : null;
    }

    /// <summary>
    /// Lists an event's handlers in order. If each node gets the event, a transaction is never the default, because it
    /// takes effect only once.
    /// </summary>
    internal EventTarget[] Of(Type eventType, bool isForEachNode = false) =>
        _targets.GetOrAdd((eventType, isForEachNode), static (key, self) => self.Plan(key.Item1, key.Item2), this);

    /// <summary>Lists the named event's handlers; none if this process does not know the event.</summary>
    internal EventTarget[] Of(string name) =>
        registry.TryGetType(name, out Type? type) && type.IsAssignableTo(typeof(INotification)) ? Of(type) : [];

    /// <summary>Returns the effective attribute; null if the handler does not get the message from a bus.</summary>
    internal static FromBusAttribute? ChooseFromBus(FromBusAttribute? ofHandler, FromBusAttribute? ofMessage) =>
        ofHandler?.Queue is null ? ofMessage ?? ofHandler : ofHandler;

    private static string[] NamesOf(NotificationSubscription subscription) =>
        subscription.Handler is not { } handler
            ? [$"handlers of {MessageNames.FullName(subscription.NotificationType)}"]
            : handler.Find<HandlerNameAttribute>() is { } named
                ? [.. named.FormerNames.Append(named.Name).Select(name => name.Replace(EventTarget.Separator, '_'))]
                : [MessageNames.FullName(handler.Type)];

    private static bool Has<TAttribute>(NotificationSubscription subscription)
        where TAttribute : Attribute => subscription.Handler?.Find<TAttribute>() is not null;

    private EventTarget[] Plan(Type eventType, bool isForEachNode)
    {
        BoundRoute route = mediator.FindNotification(eventType);
        return [.. route.Subscriptions.Select(each => Describe(eventType, route, each, isForEachNode))];
    }

    private EventTarget Describe(Type eventType, BoundRoute route, NotificationSubscription handler, bool isForEachNode)
    {
        bool hasDefaults = !isForEachNode && (setup is not null || eventType.IsAssignableTo(typeof(IRunEvent)));
        bool isTransactional = handler.NeedsKeyLock || (HasTransactions
            && (Has<TransactionalAttribute>(handler) || (hasDefaults && !Has<NotTransactionalAttribute>(handler))));
        bool writes = isTransactional || (handler.Handler?.Needs.Contains(typeof(IOutbox)) == true
            && (!isForEachNode || Has<UsesOutboxAttribute>(handler)));
        bool asksForLeader = (isTransactional || !isForEachNode)
            && (Has<ForwardToLeaderAttribute>(handler) || Has<LeaderOnlyAttribute>(handler));
        return new(MessageNames.RecordedName(eventType) + EventTarget.Separator + NamesOf(handler)[0], route, handler)
        {
            HandlerNames = NamesOf(handler),
            IsBackground = handler.Handler?.Type.GetCustomAttributesData()
                .Any(each => each.AttributeType.IsAssignableTo(typeof(IRunsInBackground))) == true,
            IsTransactional = isTransactional,
            NeedsLeader = (leader is not null && writes) || (asksForLeader && HasCluster),
            FromBus = ChooseFromBus(
                handler.Handler?.Find<FromBusAttribute>(),
                eventType.GetCustomAttribute<FromBusAttribute>(inherit: false)),
        };
    }
}
