using System.Data;
using Catga.EntityFrameworkCore.Transactions;

namespace Catga.EntityFrameworkCore;

/// <summary>Options of the outbox, the inbox and the transactions in the application's database.</summary>
public sealed class EntityFrameworkOptions
{
    internal const int LongestServiceName = 200;

    /// <summary>The isolation level of the transactions around handlers with <c>[Transactional]</c>.</summary>
    /// <value>
    /// Default: <see cref="IsolationLevel.ReadCommitted"/>. SQLite always uses
    /// <see cref="IsolationLevel.Serializable"/>.
    /// </value>
    public IsolationLevel IsolationLevel { get; set; } = IsolationLevel.ReadCommitted;

    /// <summary>
    /// How long the reply to a message is kept. A message that is repeated later is handled as a new one.
    /// </summary>
    /// <value>At least 1 hour. Default: 7 days.</value>
    public TimeSpan ReplyWindow { get; set; } = TimeSpan.FromDays(7);

    /// <summary>
    /// How often the relay looks for messages that other processes have stored. Messages of its own process wake it
    /// immediately. If no other process has stored a message for a minute, the relay looks ten times less often.
    /// </summary>
    /// <value>More than zero, at most 1 day. Default: 1 s.</value>
    public TimeSpan PollingInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the process that publishes the messages, or runs the jobs, may be silent before another one takes over.
    /// In a cluster, this applies only to <c>AddOutboxRelay</c>. After the same silence, PostgreSQL and MariaDB end the
    /// transactions of the relay and the jobs. The heartbeat of a process beats five times in this time. With the
    /// defaults of version 2, a longer time also delays the rescue of enqueued commands.
    /// </summary>
    /// <value>At least 1 s, at most 1 day. Default: 6 s.</value>
    public TimeSpan RelayLease { get; set; } = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Whether the processes end each other's transactions, also those of handlers, when one of them has been silent
    /// for its <see cref="RelayLease"/>. The locks of a frozen process then hold up nobody. A process also ends its
    /// own transactions whose connections it has lost.
    /// </summary>
    /// <value>
    /// Default: false, or true with <c>UseDatabase</c>. It works on PostgreSQL and MariaDB, and costs one connection
    /// for each process, and one statement for each transaction.
    /// </value>
    public bool EndsFrozenTransactions { get; set; }

    /// <summary>
    /// The name under which the service claims the tables of Catga, so that no other service uses them by mistake.
    /// </summary>
    /// <value>
    /// 1 to 200 characters. Default: the names of the context's assembly and class, such as <c>Shop/ShopContext</c>.
    /// </value>
    public string? ServiceName { get; set; }

    /// <summary>
    /// How many runs, events and messages can have a transaction at the same time. Beyond that, each queue and the
    /// outbox can always have one.
    /// </summary>
    /// <value>
    /// At least 1. Default: null, which means half of the pool with the defaults of version 2. With those of version 1,
    /// it means two thirds with <c>UseDatabase</c>, and otherwise no limit.
    /// </value>
    public int? BackgroundConnections { get; set; }

    /// <summary>
    /// Whether the other contexts of a handler take part in its transaction, if they have the same connection string.
    /// </summary>
    /// <value>
    /// Default: false, or true with <c>UseDatabase</c>. With true, a handler cannot save a context of another database.
    /// </value>
    public bool SharesTransaction { get; set; }

    /// <summary>
    /// Whether contexts share a transaction although they have different interceptors for connections or transactions.
    /// </summary>
    /// <value>Default: false, because such an interceptor can limit what its context may read.</value>
    public bool SharesDespiteInterceptors { get; set; }

    /// <summary>Whether a rollback gives the contexts back the entities that they tracked before the command.</summary>
    /// <value>Default: true. With false, they forget all entities, also those of the caller.</value>
    public bool KeepsEntitiesOfCaller
    {
        get => EntitiesOfCallerChoice ?? true;
        set => EntitiesOfCallerChoice = value;
    }

    /// <summary>
    /// Whether the reload before a handler with <c>[OneAtATime]</c> also replaces the concurrency tokens of the
    /// caller's unchanged entities. Use true only if no caller relies on a token that it has checked.
    /// </summary>
    /// <value>Default: null, which means false, and a warning if a token is out of date.</value>
    public bool? ReloadsConcurrencyTokens { get; set; }

    /// <summary>
    /// Whether Catga saves the changes of a nested command before the next one begins, so that its queries find them.
    /// With false, they wait for the sender's own save or for the commit.
    /// </summary>
    /// <value>Default: null, which means true, and a warning if a sender can notice such a save.</value>
    public bool? SavesNestedCommands { get; set; }

    /// <summary>
    /// Whether the scheduler changes runs and jobs, as <c>CancelAsync</c> does, in a transaction that the application
    /// has begun on its context. With false, a rollback does not undo such a change. New runs are not affected.
    /// </summary>
    /// <value>
    /// Default: null, which means true. With the defaults of version 1, it means that only with the tables of version
    /// 2, and a rollback then causes a warning.
    /// </value>
    public bool? JobChangesJoinTransaction { get; set; }

    /// <summary>Whether a handler fails if its success would leave changes behind that nothing saves.</summary>
    /// <value>
    /// Unless you set it, the handler fails with <c>UseDatabase</c>, <see cref="SharesTransaction"/> or the defaults of
    /// version 2, and other programs get a warning. Use false if the sender of a command saves its changes.
    /// </value>
    public bool RefusesUnsavedChanges
    {
        get => UnsavedChangesChoice ?? true;
        set => UnsavedChangesChoice = value;
    }

    /// <summary>
    /// Whether each database or schema of a tenant has processes of its own that publish its messages and run its jobs.
    /// </summary>
    /// <value>
    /// Default: false. Messages and delayed commands for another database than that of this process are then refused
    /// with <c>UseDatabase</c> or the defaults of version 2, and other programs get a warning.
    /// </value>
    public bool TenantsHaveWorkers { get; set; }

    /// <summary>How long a service that <c>UseDatabase</c> has set up waits for its database when it starts.</summary>
    /// <value>At least 1 s, at most 1 day. Default: 30 s.</value>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(30);

    internal bool? UnsavedChangesChoice { get; private set; }

    internal bool? EntitiesOfCallerChoice { get; private set; }

    internal List<DomainEventSource> DomainEvents { get; } = [];

    /// <summary>
    /// Publishes the events that entities collect. When a handler with <c>[Transactional]</c> saves its changes, the
    /// handlers of the events run first, in the same transaction and with the same context.
    /// </summary>
    /// <remarks>
    /// If the handlers cause further events, these are published too, at most 100 times in one transaction. If the
    /// transaction is repeated, the entities are loaded again, and collect their events again.
    /// </remarks>
    /// <typeparam name="TEntity">The type of the entities: a class, a base class or an interface.</typeparam>
    /// <param name="events">Returns the events that an entity has collected.</param>
    /// <param name="clear">Removes the events from an entity. It is called before the events are published.</param>
    public void PublishDomainEvents<TEntity>(
        Func<TEntity, IEnumerable<INotification>?> events, Action<TEntity> clear)
        where TEntity : class
    {
        ArgumentNullException.ThrowIfNull(events);
        ArgumentNullException.ThrowIfNull(clear);
        DomainEvents.Add(new DomainEventSource<TEntity>(events, clear));
    }
}
