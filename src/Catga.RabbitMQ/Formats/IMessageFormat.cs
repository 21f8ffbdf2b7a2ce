using Catga.Messaging;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Formats;

/// <summary>What messages on the bus look like, and through which exchanges they go.</summary>
internal interface IMessageFormat
{
    /// <summary>What the name of the queue for failed messages has in addition to that of the queue.</summary>
    string FailedQueueSuffix { get; }

    /// <summary>
    /// Declares the exchanges to which the service sends. If somebody else does that, only checks that they exist.
    /// </summary>
    Task DeclareExchangesAsync(IChannel channel, CancellationToken cancellationToken);

    /// <summary>Connects the queue of the service to the messages that it receives.</summary>
    Task BindAsync(
        IChannel channel,
        string queue,
        IReadOnlyCollection<IncomingMessage> messages,
        CancellationToken cancellationToken);

    /// <summary>Removes what connects a queue to a message, if there is something.</summary>
    Task UnbindAsync(IChannel channel, string queue, IncomingMessage message, CancellationToken cancellationToken);

    /// <summary>Lists the names under which a type of message arrives.</summary>
    IEnumerable<string> NamesOf(IncomingMessage message);

    /// <summary>Lists the names that a readable message has on the bus.</summary>
    IEnumerable<string> NamesOf(BasicDeliverEventArgs delivery);

    /// <summary>Writes a message.</summary>
    Publication Write(MessageEnvelope envelope);

    /// <summary>Reads a message.</summary>
    /// <param name="delivery">The message.</param>
    /// <param name="messages">The messages that the service receives.</param>
    /// <param name="ofQueue">Those of them that are bound to the queue of the message.</param>
    /// <returns>
    /// The message once for each of its types that the service receives, with the registered name of that type. If
    /// there is no such type, the message with its name on the bus.
    /// </returns>
    /// <exception cref="FormatException">The message cannot be read.</exception>
    MessageEnvelope[] Read(
        BasicDeliverEventArgs delivery,
        IReadOnlyCollection<IncomingMessage> messages,
        IReadOnlyCollection<IncomingMessage> ofQueue);

    /// <summary>Writes a message that tells others about a failure.</summary>
    /// <param name="delivery">The message that could not be handled.</param>
    /// <param name="causes">Why the last attempt has failed.</param>
    /// <returns>The message; null if nobody expects one.</returns>
    Publication? WriteFailure(BasicDeliverEventArgs delivery, IEnumerable<Exception> causes) => null;
}
