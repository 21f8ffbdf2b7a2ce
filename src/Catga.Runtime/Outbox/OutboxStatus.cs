namespace Catga.Outbox;

/// <summary>The state of an outbox at one moment.</summary>
public sealed record OutboxStatus
{
    /// <summary>How many messages are not published yet, including those that are delayed or have failed.</summary>
    public required int Pending { get; init; }

    /// <summary>The number of messages that could not be published and are no longer retried.</summary>
    public required int Dead { get; init; }

    /// <summary>How many messages were published since the store was created.</summary>
    /// <value>Null if the store does not count them. Only the replicated store does.</value>
    public long? Published { get; init; }

    /// <summary>The time since the oldest pending message was stored; null if no message is pending.</summary>
    public TimeSpan? OldestAge { get; init; }

    /// <summary>
    /// Whether messages are pending but nothing publishes them, because the application calls neither
    /// <c>AddOutboxProcessor</c> nor <c>AddOutboxRelay</c>.
    /// </summary>
    public bool HasNoSender { get; init; }
}
