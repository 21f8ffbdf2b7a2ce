using Catga.Messaging;
using Catga.Outbox;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using Catga.RabbitMQ.Receiving;
using Microsoft.Extensions.Options;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Sending;

/// <summary>Publishes messages to the broker. A message counts as published when the broker has confirmed it.</summary>
internal sealed class RabbitMqBus(
    BrokerConnection connection,
    IMessageFormat format,
    IMessageRegistry registry,
    SharedServiceNameResolver resolver,
    IOptions<RabbitMqOptions> options) : IMessageBus
{
    private readonly RabbitMqOptions _options = options.Value;
    private volatile int _maxMessageBytes = options.Value.MaxMessageBytes;

    public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        Publication publication = format.Write(envelope);
        if (envelope is OutboxMessage { IsFirst: true })
            publication.Properties.Headers![HeaderNames.First] = "true";
        CheckSize(envelope, publication);
        _ = registry.TryGetType(envelope.Name, out Type? type);
        bool requiresQueue = _options.FindRouting(type)?.RequiresQueue ?? _options.RequiresQueue;
        BrokerSession session = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        if (!_options.UsesMassTransit)
            publication.Properties.AppId = resolver.Sender;
        try
        {
            await session.PublishAsync(publication, requiresQueue, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (connection.Problem is { } problem)
        {
            throw new BusUnavailableException(problem, cancelled);
        }
        catch (PublishException refusal) when (refusal.IsReturn)
        {
            throw new InvalidOperationException(
                $"No queue receives the message '{envelope.Name}' from the exchange '{publication.Exchange}' with the "
                + $"routing key '{publication.RoutingKey}'. Start its receiver once to create the queue. If a handler "
                + "in this service should receive it, add [FromBus] to the message type. If it needs no receiver, set "
                + $"RabbitMqOptions.RequiresQueue to false, for all messages or only in ForMessage<{type?.Name}>().",
                refusal);
        }
        catch (OperationInterruptedException closed)
        {
            // The broker does not identify the message. If this one fits, another one has closed the shared channel.
            if (closed.ShutdownReason is { } reason && BrokerErrors.FindMaxMessageBytes(reason) is { } maxBytes)
            {
                _maxMessageBytes = maxBytes;
                CheckSize(envelope, publication);
            }

            throw new BusUnavailableException(BrokerErrors.Describe(closed), closed);
        }
    }

    private void CheckSize(MessageEnvelope envelope, Publication publication)
    {
        if (publication.Body.Length > _maxMessageBytes)
        {
            throw new InvalidOperationException(
                $"The message '{envelope.Name}' has {publication.Body.Length} bytes, more than "
                + $"RabbitMqOptions.MaxMessageBytes or the broker allows ({_maxMessageBytes}).");
        }
    }
}
