namespace Catga.Messaging;

/// <summary>Hands messages that a bus has received to their handlers in this service.</summary>
/// <remarks><c>AddMessageReceiver</c> registers it. A bus of your own takes it in its constructor.</remarks>
public interface IMessageReceiver
{
    /// <summary>
    /// The messages that come from outside and have a handler here, in the order of their names. A bus connects its
    /// queue to them, and to no others.
    /// </summary>
    /// <value>The messages with <see cref="FromBusAttribute"/>, once for each queue that their handlers name.</value>
    IReadOnlyCollection<IncomingMessage> Messages { get; }

    /// <summary>Has a message handled. It takes effect once for each handler, however often it arrives.</summary>
    /// <remarks>
    /// This needs a handler with <see cref="TransactionalAttribute"/>, or with <see cref="Inbox.HandledOnceAttribute"/>
    /// for a command that has an id. If one handler of an event fails, those that have succeeded are left out of the
    /// deliveries whose <see cref="MessageDelivery.FailedAttempts"/> is above zero.
    /// </remarks>
    /// <param name="envelope">The message. Its name must be one of <see cref="Messages"/>.</param>
    /// <param name="delivery">Where the message comes from.</param>
    /// <param name="cancellationToken">Cancelled when this process stops receiving.</param>
    /// <returns>
    /// A success when the message is done. After an error or an exception, deliver the message again later.
    /// </returns>
    /// <exception cref="UndeliverableMessageException">
    /// The message is not one of <see cref="Messages"/>, or cannot be read. Another attempt does not help.
    /// </exception>
    ValueTask<CatgaResult<Unit>> ReceiveAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default);
}
