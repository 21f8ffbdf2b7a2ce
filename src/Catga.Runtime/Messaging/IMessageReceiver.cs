namespace Catga.Messaging;

/// <summary>Dispatches messages received from a bus to their handlers in this service.</summary>
/// <remarks><c>AddMessageReceiver</c> registers this service. Inject it into a custom bus.</remarks>
public interface IMessageReceiver
{
    /// <summary>
    /// The external messages that have a handler in this service, ordered by name. A bus subscribes its queue to these
    /// messages only.
    /// </summary>
    /// <value>
    /// The messages with <see cref="FromBusAttribute"/>, listed once for each queue that their handlers specify.
    /// </value>
    IReadOnlyCollection<IncomingMessage> Messages { get; }

    /// <summary>Handles a message. The message takes effect once per handler, no matter how often it arrives.</summary>
    /// <remarks>
    /// This guarantee requires a handler with <see cref="TransactionalAttribute"/>, or with
    /// <see cref="Inbox.HandledOnceAttribute"/> for a command that has an ID. If one event handler fails, deliveries
    /// whose <see cref="MessageDelivery.FailedAttempts"/> is greater than zero skip the handlers that already
    /// succeeded.
    /// </remarks>
    /// <param name="envelope">The message. Its name must be one of <see cref="Messages"/>.</param>
    /// <param name="delivery">Where the message comes from.</param>
    /// <param name="cancellationToken">Canceled when this process stops receiving.</param>
    /// <returns>
    /// A success if the message was handled. After an error or exception, redeliver the message later.
    /// </returns>
    /// <exception cref="UndeliverableMessageException">
    /// The message is not one of <see cref="Messages"/>, or cannot be read. A retry cannot succeed.
    /// </exception>
    ValueTask<CatgaResult<Unit>> ReceiveAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default);
}
