namespace Catga.Messaging;

/// <summary>
/// Thrown when a message cannot be delivered in this process. A retry cannot succeed until the application changes.
/// </summary>
public sealed class UndeliverableMessageException : InvalidOperationException
{
    /// <summary>Creates the exception for a message that cannot be delivered.</summary>
    /// <param name="envelope">The message.</param>
    /// <param name="reason">One or two sentences that say what is wrong and how to correct it.</param>
    /// <param name="cause">The exception that was thrown while the message was read, if any.</param>
    public UndeliverableMessageException(MessageEnvelope envelope, string reason, Exception? cause = null)
        : base($"The message '{envelope.Name}' ({envelope.Id}) cannot be delivered. {reason}", cause)
    {
        MessageName = envelope.Name;
        MessageId = envelope.Id;
    }

    /// <summary>The message name from the envelope.</summary>
    public string MessageName { get; }

    /// <summary>The ID of the message.</summary>
    public Guid MessageId { get; }

    /// <summary>
    /// Whether this process lacks the name or a member. During an update, another replica may have it.
    /// </summary>
    internal bool IsUnknown { get; init; }
}
