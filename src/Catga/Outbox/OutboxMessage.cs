using System.Diagnostics.CodeAnalysis;
using Catga.Messaging;

namespace Catga.Outbox;

/// <summary>
/// A stored message: the envelope and the state of its publication. All times come from the store's clock.
/// </summary>
public sealed record OutboxMessage : MessageEnvelope
{
    /// <summary>Creates a message that was just stored.</summary>
    /// <param name="envelope">The message and its metadata.</param>
    [SetsRequiredMembers]
    public OutboxMessage(MessageEnvelope envelope)
        : base(envelope)
    {
    }

    internal override bool IsOfOutbox => true;

    /// <summary>When the message was stored.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The earliest time at which the message can be published, or published again.</summary>
    /// <value>Null when it can be published immediately.</value>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>How many attempts to publish the message have failed.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// Whether this is certainly the first publication of the message, and no other message has the same ID.
    /// </summary>
    /// <value>False when that is unknown. Default: false.</value>
    public bool IsFirst { get; init; }

    /// <summary>Why the last attempt failed; null when none has failed.</summary>
    public string? LastError
    {
        get => StoredError is null ? null : FailureDetails.RemoveFrom(StoredError);
        init => StoredError = value;
    }

    /// <summary>The last error, followed by its <see cref="FailureDetails"/> if it has any.</summary>
    internal string? StoredError { get; private init; }

    /// <summary>Whether an earlier relay claimed the message, and stopped without recording an outcome.</summary>
    internal bool IsInherited { get; init; }
}
