namespace Catga.Messaging;

/// <summary>Publishes messages to their receivers, in this process or in others.</summary>
/// <remarks>
/// An <c>OutboxMessage</c> is also an envelope, so you can publish it directly. A bus can deliver an envelope more than
/// once, each time with the same <see cref="MessageEnvelope.Id"/>.
/// </remarks>
public interface IMessageBus
{
    /// <summary>Publishes one message.</summary>
    /// <param name="envelope">The message and its metadata.</param>
    /// <param name="cancellationToken">
    /// Canceled when the publisher stops waiting. The message may already have been sent.
    /// </param>
    /// <returns>
    /// A task that completes when the bus has accepted the message. Messages with the same
    /// <see cref="MessageEnvelope.Key"/> keep their order if you publish them sequentially.
    /// </returns>
    ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default);
}
