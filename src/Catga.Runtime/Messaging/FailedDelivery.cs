using System.Diagnostics.CodeAnalysis;

namespace Catga.Messaging;

/// <summary>A received message that could not be handled.</summary>
public sealed record FailedDelivery : MessageEnvelope
{
    /// <summary>Creates a failed delivery from a message.</summary>
    /// <param name="envelope">The message, as it was received.</param>
    [SetsRequiredMembers]
    public FailedDelivery(MessageEnvelope envelope)
        : base(envelope) => FailureId = Id;

    /// <summary>
    /// Distinguishes this failure from others with the same message ID, such as in another queue. Use it to act on this
    /// specific failure.
    /// </summary>
    /// <value>Default: the ID of the message.</value>
    public Guid FailureId { get; init; }

    /// <summary>The queue whose handlers failed.</summary>
    /// <value>Null when it is unknown. Default: null.</value>
    public string? Queue { get; init; }

    /// <summary>The service that sent the message.</summary>
    /// <value>Null when the sender is unknown. Default: null.</value>
    public string? Sender { get; init; }

    /// <summary>How many attempts to handle the message have failed.</summary>
    /// <value>Zero when the message could not be read, or when the number is unknown. Default: 0.</value>
    public int Attempts { get; init; }

    /// <summary>Why the last attempt failed.</summary>
    /// <value>Null when the reason is unknown. Default: null.</value>
    public string? LastError { get; init; }

    /// <summary>When the last attempt failed.</summary>
    /// <value>Null when the time is unknown. Default: null.</value>
    public DateTimeOffset? FailedAt { get; init; }

    internal FailureDetails? Details { get; init; }
}
