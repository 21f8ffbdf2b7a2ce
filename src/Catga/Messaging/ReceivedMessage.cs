namespace Catga.Messaging;

/// <summary>
/// The message that the outbox or a bus delivers to the handler of this scope. A handler injects it to read the ID, the
/// headers or the attempt.
/// </summary>
/// <remarks>
/// The ID is the same for every delivery. If a handler sends a request with this ID, and that request's handler has
/// <see cref="Inbox.HandledOnceAttribute"/>, a duplicate message has no second effect. A custom bus sets
/// <see cref="Envelope"/> in the scope in which it publishes the notification.
/// </remarks>
public sealed class ReceivedMessage
{
    /// <summary>The message with its metadata.</summary>
    /// <value>Null when the notification was published directly, and not by a bus. Default: null.</value>
    public MessageEnvelope? Envelope { get; set; }

    /// <summary>The number of the current attempt. An attempt that ended in a crash may not be counted.</summary>
    /// <value>1 for the first attempt.</value>
    public int Attempt { get; private set; } = 1;

    /// <summary>The ID of the message.</summary>
    /// <exception cref="InvalidOperationException">
    /// The notification was published directly, so it has no ID.
    /// </exception>
    public Guid Id => Envelope?.Id ?? throw new InvalidOperationException(
        "This notification was published directly, so it has no message ID. Publish it with the outbox, or set "
        + "ReceivedMessage.Envelope in the handler's scope.");

    internal void Set(MessageEnvelope envelope, int attempt) => (Envelope, Attempt) = (envelope, attempt);
}
