using Catga.Messaging;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Formats;

/// <summary>Defines the wire format of messages, and the exchanges that route them.</summary>
internal interface IMessageFormat
{
    /// <summary>The suffix that turns a queue name into the name of its queue for failed messages.</summary>
    string FailedQueueSuffix { get; }

    /// <summary>
    /// Declares the exchanges to which the service sends. If they are declared elsewhere, only checks that they exist.
    /// </summary>
    Task DeclareExchangesAsync(IChannel channel, CancellationToken cancellationToken);

    /// <summary>Binds the service's queue to the messages that it receives.</summary>
    Task BindAsync(
        IChannel channel,
        string queue,
        IReadOnlyCollection<IncomingMessage> messages,
        CancellationToken cancellationToken);

    /// <summary>Removes the binding between a queue and a message type, if there is one.</summary>
    Task UnbindAsync(IChannel channel, string queue, IncomingMessage message, CancellationToken cancellationToken);

    /// <summary>Lists the names under which a type of message arrives.</summary>
    IEnumerable<string> NamesOf(IncomingMessage message);

    /// <summary>Lists the names that a readable message has on the bus.</summary>
    IEnumerable<string> NamesOf(BasicDeliverEventArgs delivery);

    Publication Write(MessageEnvelope envelope);

    /// <summary>Reads a message.</summary>
    /// <param name="delivery">The message.</param>
    /// <param name="messages">The messages that the service receives.</param>
    /// <param name="ofQueue">The subset that is bound to the message's queue.</param>
    /// <returns>
    /// The message once for each of its types that the service receives, with the registered name of that type. If
    /// there is no such type, the message with its name on the bus.
    /// </returns>
    /// <exception cref="FormatException">The message cannot be read.</exception>
    MessageEnvelope[] Read(
        BasicDeliverEventArgs delivery,
        IReadOnlyCollection<IncomingMessage> messages,
        IReadOnlyCollection<IncomingMessage> ofQueue);

    /// <summary>Creates a message that reports a failure to other services.</summary>
    /// <param name="delivery">The message that could not be handled.</param>
    /// <param name="causes">Why the last attempt has failed.</param>
    /// <returns>The message; null if none is expected.</returns>
    Publication? WriteFailure(BasicDeliverEventArgs delivery, IEnumerable<Exception> causes) => null;
}
