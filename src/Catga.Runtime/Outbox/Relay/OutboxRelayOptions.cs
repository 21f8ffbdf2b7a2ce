namespace Catga.Outbox;

/// <summary>Options for the outbox relay.</summary>
public sealed class OutboxRelayOptions
{
    /// <summary>
    /// The maximum number of in-flight messages, which the relay is publishing or has yet to remove from the store.
    /// After a crash, up to this many messages can be published twice. While a backlog fills this limit, the relay
    /// fetches about as many additional messages from behind the backlog.
    /// </summary>
    /// <value>1 to 10,000. Default: 1,000.</value>
    public int BatchSize { get; set; } = 1_000;

    /// <summary>How many keys are published in parallel. A message without a key counts as a separate key.</summary>
    /// <value>1 to 1,000. Default: 64, or 1,000 for messages that go to RabbitMQ.</value>
    public int Parallelism { get; set; } = 64;

    /// <summary>
    /// How long a message can wait to be batched with others while many are being committed, so that the broker stores
    /// them together. Applies to messages without a key that the relay's own process stores in a database.
    /// </summary>
    /// <value>Zero to 1 s. Default: zero, or 50 ms for messages that go to RabbitMQ.</value>
    public TimeSpan Linger { get; set; }

    /// <summary>How many attempts to publish a message can fail before it becomes a dead letter.</summary>
    /// <value>1 to 1,000. Default: 20, which takes about an hour with the other defaults.</value>
    public int MaxAttempts { get; set; } = 20;

    /// <summary>How long to wait after the first failed attempt. The time doubles after each further failure.</summary>
    /// <value>Greater than zero. Default: 1 s.</value>
    public TimeSpan FirstRetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum time to wait after a failed attempt.</summary>
    /// <value>At least <see cref="FirstRetryDelay"/>, at most 7 days. Default: 5 min.</value>
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long one publication, or one report to the store, can take before it is canceled and counts as failed. A bus
    /// or a store that ignores its cancellation token can still block the relay for longer.
    /// </summary>
    /// <value>Greater than zero, at most 1 day. Default: 30 s.</value>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);
}
