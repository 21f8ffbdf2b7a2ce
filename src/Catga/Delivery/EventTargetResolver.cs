using System.Collections.Concurrent;
using System.Reflection;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.Options;

namespace Catga.Delivery;

/// <summary>Decides how an event is delivered to each handler, based on its attributes and the setup.</summary>
internal sealed class EventTargetResolver(
    RouteCatalog catalog,
    MediatorRoot mediator,
    IMessageRegistry registry,
    IOptions<EventOptions> options,
    CoreDefaults defaults,
    OnlyLeaderWrites? leader = null) : IEventTargets
{
    private readonly ConcurrentDictionary<(Type, bool), EventTarget[]> _targets = new();

    internal bool HasTransactions { get; } =
        catalog.Services.Any(static service => service.ServiceType == typeof(ITransactionRunner));

    /// <summary>The handlers of all events that have a name in this process.</summary>
    internal IEnumerable<EventTarget> All => registry.Names.SelectMany(Of);

    private MediatorDecoratorInvoker? Decoration =>
        options.Value.UsesMediator ?? !defaults.EventsSkipDecorator ? mediator.Decoration : null;

    private HandlerCouplingDetector Coupling => field ??= new(catalog.Services);

    private bool HasCluster => catalog.Services.Any(static service => service.ServiceType == typeof(IEventForwarder));

    private bool HasOwnPublisher => catalog.Services
        .Last(static service => service is { IsKeyedService: false }
            && service.ServiceType == typeof(INotificationPublisher))
        .ImplementationType != typeof(SequentialPublisher);

    public CommandTarget? Find(string name)
    {
        int end = name.LastIndexOf(EventTarget.Separator);
        return end > 0 ? Array.Find(Of(name[..end]), target => target.IsSeparate && target.Name == name) : null;
    }

    /// <summary>
    /// Lists an event's handlers in order. If each node gets the event, a transaction is never the default, because it
    /// takes effect only once.
    /// </summary>
    internal EventTarget[] Of(Type eventType, bool isForEachNode = false) => _targets.GetOrAdd(
        (eventType, !isForEachNode && (defaults.EventsGetTransactions || eventType.IsAssignableTo(typeof(IRunEvent)))),
        static (key, self) => self.Plan(key.Item1, key.Item2), this);

    /// <summary>Lists the named event's handlers; none if this process does not know the event.</summary>
    internal EventTarget[] Of(string name) =>
        registry.TryGetType(name, out Type? type) && type.IsAssignableTo(typeof(INotification)) ? Of(type) : [];

    /// <summary>Returns the effective attribute; null if the handler does not get the message from a bus.</summary>
    internal static FromBusAttribute? ChooseFromBus(FromBusAttribute? ofHandler, FromBusAttribute? ofMessage) =>
        ofHandler?.Queue is null ? ofMessage ?? ofHandler : ofHandler;

    private static string NameOf(NotificationSubscription subscription) => NamesOf(subscription)[0];

    private static string[] NamesOf(NotificationSubscription subscription) =>
        subscription.Handler is not { } handler
            ? [$"handlers of {MessageNames.FullName(subscription.NotificationType)}"]
            : handler.Find<HandlerNameAttribute>() is { } named
                ? [.. named.FormerNames.Append(named.Name).Select(name => name.Replace(EventTarget.Separator, '_'))]
                : [MessageNames.FullName(handler.Type)];

    private static bool Has<TAttribute>(NotificationSubscription subscription)
        where TAttribute : Attribute => subscription.Handler?.Find<TAttribute>() is not null;

    private EventTarget[] Plan(Type eventType, bool hasDefaults)
    {
        BoundRoute route = mediator.FindNotification(eventType);
        string name = MessageNames.RecordedName(eventType) + EventTarget.Separator;
        FromBusAttribute? fromBus = eventType.GetCustomAttribute<FromBusAttribute>(inherit: false);
        List<EventTarget> targets = [.. route.Subscriptions.Select(each => Describe(name, route, each, hasDefaults))
            .Select(target => target with { FromBus = ChooseFromBus(target.FromBus, fromBus) })];

        // An explicit order or a custom publisher can mean that one handler completes the work of another.
        NotificationSubscription[] plain =
            [.. targets.Where(target => !target.IsSeparate).Select(target => target.Subscriptions[0])];
        bool isOrdered = HasOwnPublisher || Array.Exists(plain, each => each.Order != plain[0].Order);
        if (plain.Length > 0 && (isOrdered || AreCoupled(eventType, plain)))
        {
            int first = targets.FindIndex(target => !target.IsSeparate);
            targets.RemoveAll(target => !target.IsSeparate);
            targets.Insert(first, new(name + "handlers", route, plain)
            {
                Names = [name + "handlers", .. plain.Select(each => name + NameOf(each))],
                HandlerNames = [.. plain.SelectMany(NamesOf)],
                UsesPublisher = true,
                IsCoupled = !isOrdered && plain.Length > 1,
                Decoration = Decoration,
                FromBus = fromBus,
            });
        }

        return [.. targets];
    }

    // The retry records cannot distinguish two handler classes with the same name.
    private bool AreCoupled(Type eventType, NotificationSubscription[] handlers) =>
        handlers.DistinctBy(NameOf, StringComparer.Ordinal).Count() < handlers.Length
        || (options.Value.RetriesAllHandlers ?? (Decoration is not null || Coupling.AreCoupled(eventType, handlers)));

    private bool Asks<TAttribute>(NotificationSubscription handler)
        where TAttribute : Attribute => options.Value.UsesAttributes != false && Has<TAttribute>(handler);

    // With the older defaults, the attribute on a class that handles requests applies only to those requests.
    private bool AsksForQueue(NotificationSubscription subscription) =>
        subscription.Handler?.Type is { } handler
        && handler.GetCustomAttributesData().Any(each => each.AttributeType.IsAssignableTo(typeof(IRunsInBackground)))
        && (defaults.QueuesMarkedEvents
            || catalog.Routes.OfType<HandlerRoute>().SelectMany(catalog.HandlersOf).All(each => each.Type != handler));

    private EventTarget Describe(string name, BoundRoute route, NotificationSubscription handler, bool hasDefaults)
    {
        bool isTransactional = handler.NeedsKeyLock || (HasTransactions
            && (Asks<TransactionalAttribute>(handler) || (hasDefaults && !Has<NotTransactionalAttribute>(handler))));
        bool isBackground = AsksForQueue(handler);
        bool isSeparate = hasDefaults || isTransactional || (isBackground && defaults.QueuesMarkedEvents)
            || Has<FromBusAttribute>(handler) || Asks<UsesOutboxAttribute>(handler);
        bool writes = isTransactional || handler.Handler?.Needs.Contains(typeof(IOutbox)) == true;
        bool asksForLeader = Has<ForwardToLeaderAttribute>(handler) || Has<LeaderOnlyAttribute>(handler);
        return new(name + NameOf(handler), route, [handler])
        {
            HandlerNames = NamesOf(handler),
            IsSeparate = isSeparate,
            IsBackground = isBackground && isSeparate,
            Decoration = Decoration,
            IsTransactional = isTransactional,
            NeedsLeader = isSeparate && ((leader is not null && writes)
                || (asksForLeader && (isTransactional || hasDefaults) && HasCluster)),
            FromBus = handler.Handler?.Find<FromBusAttribute>(),
        };
    }
}
