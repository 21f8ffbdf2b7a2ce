namespace Catga.Outbox;

/// <summary>Options for the in-memory outbox.</summary>
public sealed class InMemoryOutboxOptions
{
    /// <summary>
    /// The maximum number of pending messages. When the outbox is full, the handler's caller receives
    /// <see cref="CatgaErrorCodes.Unavailable"/>.
    /// </summary>
    /// <value>At least 1. Default: 100,000.</value>
    public int Capacity { get; set; } = 100_000;

    /// <summary>
    /// The maximum number of dead letters. Beyond this limit, Catga removes the oldest one and logs a message.
    /// </summary>
    /// <value>At least 1. Default: 1,000.</value>
    public int DeadLetterCapacity { get; set; } = 1_000;
}
