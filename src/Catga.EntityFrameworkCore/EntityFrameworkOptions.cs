using System.Data;
using Catga.EntityFrameworkCore.Transactions;

namespace Catga.EntityFrameworkCore;

/// <summary>Options for the outbox, inbox and transactions in the application's database.</summary>
public sealed class EntityFrameworkOptions
{
    internal const int MaxServiceNameLength = 200;

    /// <summary>The isolation level of the transactions for <c>[Transactional]</c> handlers.</summary>
    /// <value>
    /// Default: <see cref="IsolationLevel.ReadCommitted"/>. SQLite always uses
    /// <see cref="IsolationLevel.Serializable"/>.
    /// </value>
    public IsolationLevel IsolationLevel { get; set; } = IsolationLevel.ReadCommitted;

    /// <summary>How long the reply to a message is kept. A later duplicate is handled as a new message.</summary>
    /// <value>At least 1 hour. Default: 7 days.</value>
    public TimeSpan ReplyWindow { get; set; } = TimeSpan.FromDays(7);

    /// <summary>
    /// How often the relay polls for messages from other processes. Messages from its own process wake it immediately.
    /// If no other process has stored a message for a minute, the relay polls ten times less often.
    /// </summary>
    /// <value>More than zero, at most 1 day. Default: 1 s.</value>
    public TimeSpan PollingInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the process that publishes messages or runs jobs can be unresponsive before another takes over. In a
    /// cluster, this applies only to <c>AddOutboxRelay</c>. After the same period, PostgreSQL and MariaDB end the relay
    /// and job transactions. A process sends five heartbeats per period. A longer period also delays the recovery of
    /// enqueued commands.
    /// </summary>
    /// <value>At least 1 s, at most 1 day. Default: 6 s.</value>
    public TimeSpan RelayLease { get; set; } = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Whether processes end the transactions, including handler transactions, of a process that is unresponsive for
    /// its <see cref="RelayLease"/>, so that a frozen process's locks do not block others. A process also ends its own
    /// transactions that have lost their connection.
    /// </summary>
    /// <value>
    /// Default: true. It works on PostgreSQL and MariaDB, and costs one connection per process and one statement per
    /// transaction.
    /// </value>
    public bool EndsFrozenTransactions { get; set; } = true;

    /// <summary>
    /// The name under which the service claims Catga's tables, so that no other service uses them by mistake.
    /// </summary>
    /// <value>
    /// 1 to 200 characters. Default: the names of the context's assembly and class, such as <c>Shop/ShopContext</c>.
    /// </value>
    public string? ServiceName { get; set; }

    /// <summary>
    /// The maximum number of concurrent transactions for runs, events and messages. Each queue and the outbox can
    /// always have one transaction, even above this limit.
    /// </summary>
    /// <value>At least 1. Default: null, which means half the connection pool.</value>
    public int? BackgroundConnections { get; set; }

    /// <summary>
    /// Whether contexts share a transaction even if their connection or transaction interceptors differ.
    /// </summary>
    /// <value>Default: false, because such an interceptor can limit what its context may read.</value>
    public bool SharesDespiteInterceptors { get; set; }

    /// <summary>
    /// Whether Catga saves a nested command's changes before the next command begins, so that the next command's
    /// queries see them. If false, the changes wait for the sender's save or the commit.
    /// </summary>
    /// <value>Default: true.</value>
    public bool SavesNestedCommands { get; set; } = true;

    /// <summary>
    /// Whether Catga saves again if interceptors or their event handlers change entities after a command's last save.
    /// If false, the commit omits these changes. A transaction with several contexts always saves them.
    /// </summary>
    /// <value>Default: true.</value>
    public bool SavesFollowUpChanges { get; set; } = true;

    /// <summary>
    /// Whether each tenant database or schema has its own processes that publish its messages and run its jobs.
    /// </summary>
    /// <value>
    /// Default: false. Catga then rejects messages and runs for any database other than that of this process.
    /// </value>
    public bool TenantsHaveWorkers { get; set; }

    /// <summary>How long the application waits for its database at startup.</summary>
    /// <value>At least 1 s, at most 1 day. Default: 30 s.</value>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(30);

    internal List<DomainEventSource> DomainEvents { get; } = [];

    /// <summary>
    /// Publishes the domain events that entities collect. When a <c>[Transactional]</c> handler saves its changes, the
    /// event handlers run first, in the same transaction and with the same context.
    /// </summary>
    /// <remarks>
    /// Events that these handlers raise are also published, for at most 100 rounds per transaction. If the transaction
    /// is retried, the entities are reloaded and collect their events again.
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
