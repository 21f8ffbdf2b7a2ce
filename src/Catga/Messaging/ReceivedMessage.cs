namespace Catga.Messaging;

/// <summary>
/// The message that the outbox or a bus delivers to the handler of this scope. A handler injects it to read the id, the
/// headers or the attempt.
/// </summary>
/// <remarks>
/// The id is the same for every delivery. If a handler sends a request with this id, and the handler of that request
/// has <see cref="Inbox.HandledOnceAttribute"/>, a repeated message has no second effect. A bus of your own sets
/// <see cref="Envelope"/> in the scope in which it publishes the notification.
/// </remarks>
public sealed class ReceivedMessage
{
    /// <summary>The message with its metadata.</summary>
    /// <value>Null when the notification was published directly, and not by a bus. Default: null.</value>
    public MessageEnvelope? Envelope { get; set; }

    /// <summary>Which attempt to handle the message this is. An attempt that a crash has ended may not count.</summary>
    /// <value>1 for the first one.</value>
    public int Attempt { get; private set; } = 1;

    /// <summary>The id of the message.</summary>
    /// <exception cref="InvalidOperationException">
    /// The notification was published directly, so it has no id.
    /// </exception>
    public Guid Id => Envelope?.Id ?? throw new InvalidOperationException(
        "This notification was published directly, so it has no message id. Publish it with the outbox, or set "
        + "ReceivedMessage.Envelope in the scope of the handler.");

    internal void Set(MessageEnvelope envelope, int attempt) => (Envelope, Attempt) = (envelope, attempt);
}
