using System.Diagnostics.CodeAnalysis;

namespace Catga.Messaging;

/// <summary>A received message that could not be handled.</summary>
public sealed record FailedDelivery : MessageEnvelope
{
    /// <summary>Describes a message.</summary>
    /// <param name="envelope">The message, as it was received.</param>
    [SetsRequiredMembers]
    public FailedDelivery(MessageEnvelope envelope)
        : base(envelope) => FailureId = Id;

    /// <summary>
    /// Tells this failure from others with the same id, such as in another queue. Use it to decide about this one.
    /// </summary>
    /// <value>Default: the id of the message.</value>
    public Guid FailureId { get; init; }

    /// <summary>The queue whose handlers have failed.</summary>
    /// <value>Null when it is not known. Default: null.</value>
    public string? Queue { get; init; }

    /// <summary>The service that has sent the message.</summary>
    /// <value>Null when the sender is not known. Default: null.</value>
    public string? Sender { get; init; }

    /// <summary>How many attempts to handle the message have failed.</summary>
    /// <value>Zero when the message could not be read, or when the number is not known. Default: 0.</value>
    public int Attempts { get; init; }

    /// <summary>Why the last attempt has failed.</summary>
    /// <value>Null when the reason is not known. Default: null.</value>
    public string? LastError { get; init; }

    /// <summary>When the last attempt has failed.</summary>
    /// <value>Null when the time is not known. Default: null.</value>
    public DateTimeOffset? FailedAt { get; init; }

    internal FailureDetails? Details { get; init; }
}
