using Catga.Messaging;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Formats;

/// <summary>The envelopes and the exchanges of MassTransit 8.</summary>
/// <remarks>
/// Each type has a fanout exchange. It passes the messages on to the exchanges of its base classes and interfaces, and
/// to those of the queues.
/// </remarks>
internal sealed class MassTransitFormat(
    IOptions<RabbitMqOptions> options, IMessageRegistry registry, TimeProvider clock) : IMessageFormat
{
    private readonly RabbitMqOptions _options = options.Value;

    public string FailedQueueSuffix => "_error";

    public async Task DeclareExchangesAsync(IChannel channel, CancellationToken cancellationToken)
    {
        foreach (string name in registry.Names)
        {
            // Only notifications can be sent.
            if (registry.TryGetType(name, out Type? type) && type.IsAssignableTo(typeof(INotification)))
                await DeclareAsync(channel, type, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task BindAsync(
        IChannel channel,
        string queue,
        IReadOnlyCollection<IncomingMessage> messages,
        CancellationToken cancellationToken)
    {
        await DeclareAsync(channel, queue, cancellationToken).ConfigureAwait(false);
        await channel.QueueBindAsync(queue, queue, routingKey: "", cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        foreach (IncomingMessage message in messages)
        {
            await DeclareAsync(channel, message.Type, cancellationToken).ConfigureAwait(false);
            await channel.ExchangeBindAsync(
                queue, ExchangeOf(message.Type), routingKey: "", cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            await DeclareAsync(
                channel, MassTransitNames.ExchangeOf(MassTransitFault.NameOf(NameOf(message.Type))), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public Publication Write(MessageEnvelope envelope)
    {
        if (!registry.TryGetType(envelope.Name, out Type? type))
            throw new UndeliverableMessageException(envelope, "Its type is not registered here any more.");

        string[] names = [.. MassTransitNames.BasesOf(type).Prepend(type).Select(NameOf)];
        return new(
            ExchangeOf(type),
            RoutingKey: "",
            MassTransitEnvelope.CreateProperties(envelope.Id, envelope.TraceParent, envelope.Key),
            MassTransitEnvelope.Write(
                envelope.Id, names, envelope.Payload.Span, clock.GetUtcNow(), envelope.TraceParent));
    }

    public MessageEnvelope[] Read(BasicDeliverEventArgs delivery, IReadOnlyCollection<IncomingMessage> messages)
    {
        MassTransitEnvelope content = MassTransitEnvelope.Read(delivery.Body);
        MessageEnvelope envelope = new()
        {
            Id = content.Id,
            Name = content.Names[0],
            Payload = content.Message,
            Key = delivery.BasicProperties.ReadText(HeaderNames.Key),
            TraceParent = content.TraceParent ?? delivery.BasicProperties.ReadText(MassTransitEnvelope.ActivityId),
        };
        MessageEnvelope[] known =
        [
            .. from message in messages
            where content.Names.Contains(NameOf(message.Type), StringComparer.OrdinalIgnoreCase)
            select envelope with { Name = message.Name },
        ];
        return known.Length > 0 ? known : [envelope];
    }

    public Publication? WriteFailure(BasicDeliverEventArgs delivery, string reason) =>
        MassTransitFault.Write(MassTransitEnvelope.Read(delivery.Body), reason, clock.GetUtcNow());

    private string NameOf(Type type) => _options.NameOf?.Invoke(type) ?? MassTransitNames.Of(type);

    private string ExchangeOf(Type type) => MassTransitNames.ExchangeOf(NameOf(type));

    private async Task DeclareAsync(IChannel channel, Type type, CancellationToken cancellationToken)
    {
        string exchange = ExchangeOf(type);
        await DeclareAsync(channel, exchange, cancellationToken).ConfigureAwait(false);
        if (!_options.DeclaresTopology)
            return;

        foreach (string target in MassTransitNames.BasesOf(type).Select(ExchangeOf))
        {
            await DeclareAsync(channel, target, cancellationToken).ConfigureAwait(false);
            await channel.ExchangeBindAsync(target, exchange, routingKey: "", cancellationToken: cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private Task DeclareAsync(IChannel channel, string exchange, CancellationToken cancellationToken) =>
        channel.ExchangeDeclareAsync(
            exchange,
            ExchangeType.Fanout,
            durable: true,
            autoDelete: false,
            passive: !_options.DeclaresTopology,
            cancellationToken: cancellationToken);
}
