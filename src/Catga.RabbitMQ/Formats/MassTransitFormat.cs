using System.Collections.Concurrent;
using Catga.Dispatch;
using Catga.Messaging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Formats;

/// <summary>The envelopes and the exchanges of MassTransit 8.</summary>
/// <remarks>
/// Each type has an exchange. It passes the messages on to the exchanges of its base classes and interfaces, and to
/// those of the queues.
/// </remarks>
internal sealed class MassTransitFormat(
    IOptions<RabbitMqOptions> options, IMessageRegistry registry, MessageReader reader, TimeProvider clock,
    ILogger<MassTransitFormat> logger) : IMessageFormat
{
    private readonly RabbitMqOptions _options = options.Value;
    private readonly ConcurrentDictionary<Type, (string Name, string Exchange)> _names = new();
    private readonly ConcurrentDictionary<string, bool> _requests = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, string[]> _former = new();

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
        await DeclareAsync(channel, queue, ExchangeType.Fanout, cancellationToken).ConfigureAwait(false);
        await channel.QueueBindAsync(queue, queue, routingKey: "", cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        foreach (IncomingMessage message in messages)
        {
            Type type = message.Type;
            await DeclareAsync(channel, type, cancellationToken).ConfigureAwait(false);
            foreach ((string exchange, string key) in BindingsOf(message))
            {
                if (exchange != ExchangeOf(type))
                    await DeclareAsync(channel, exchange, KindOf(type), cancellationToken).ConfigureAwait(false);
                await channel.ExchangeBindAsync(queue, exchange, key, cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    public async Task UnbindAsync(
        IChannel channel, string queue, IncomingMessage message, CancellationToken cancellationToken)
    {
        foreach ((string exchange, string key) in BindingsOf(message))
        {
            await channel.ExchangeUnbindAsync(queue, exchange, key, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public IEnumerable<string> NamesOf(IncomingMessage message) => [NameOf(message.Type), .. FormerNamesOf(message)];

    public IEnumerable<string> NamesOf(BasicDeliverEventArgs delivery) => MassTransitEnvelope.Read(delivery.Body).Names;

    public Publication Write(MessageEnvelope envelope)
    {
        if (!registry.TryGetType(envelope.Name, out Type? type))
            throw new UndeliverableMessageException(envelope, "Its type is no longer registered in this process.");

        MassTransitEnvelope content = new(
            envelope.Id,
            [.. MassTransitNames.BasesOf(type).Prepend(type).Select(NameOf)],
            envelope.Payload,
            envelope.TraceParent,
            envelope.Headers);
        return new(
            ExchangeOf(type),
            _options.FindRouting(type)?.FindRoutingKey(() => reader.Read(envelope)) ?? "",
            content.CreateProperties(envelope.Key),
            content.Write(clock.GetUtcNow()));
    }

    public MessageEnvelope[] Read(
        BasicDeliverEventArgs delivery,
        IReadOnlyCollection<IncomingMessage> messages,
        IReadOnlyCollection<IncomingMessage> ofQueue)
    {
        MassTransitEnvelope content = MassTransitEnvelope.Read(delivery.Body);
        MessageEnvelope envelope = new()
        {
            Id = content.Id,
            Name = content.Names[0],
            Payload = content.Message,
            Key = delivery.BasicProperties.ReadText(HeaderNames.Key),
            TraceParent = content.TraceParent ?? delivery.BasicProperties.ReadText(MassTransitEnvelope.ActivityId),
            Headers = MessageHeaders.Join(delivery.BasicProperties.ReadHeaders(), content.Headers),
        };
        MessageEnvelope[]? found = Find(NamesOf)
            ?? Find(message => [_options.NameOf?.Invoke(message.Type) ?? MassTransitNames.WithoutUrn(message.Type)]);
        if (content.IsRequest && found is not null && _requests.TryAdd(found[0].Name, true))
            RabbitMqLog.NoResponse(logger, found[0].Name);
        return found ?? [envelope];

        MessageEnvelope[]? Find(Func<IncomingMessage, IEnumerable<string>> namesOf)
        {
            MessageEnvelope[] known =
            [
                .. from message in messages.DistinctBy(each => each.Name)
                where namesOf(message).Any(name => content.Names.Contains(name, StringComparer.OrdinalIgnoreCase))
                select envelope with { Name = message.Name },
            ];
            return known.Length > 0 ? known : null;
        }
    }

    public Publication? WriteFailure(BasicDeliverEventArgs delivery, IEnumerable<Exception> causes) =>
        MassTransitFaultWriter.Write(MassTransitEnvelope.Read(delivery.Body), causes, clock.GetUtcNow());

    private string[] FormerNamesOf(IncomingMessage message) => _former.GetOrAdd(message.Type, MessageNames.FormerOf);

    private string NameOf(Type type) => _names.GetOrAdd(type, FindNames).Name;

    private string ExchangeOf(Type type) => _names.GetOrAdd(type, FindNames).Exchange;

    private (string Name, string Exchange) FindNames(Type type)
    {
        string name = type == typeof(MassTransitFault) ? MassTransitNames.Of(type)
            : type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(MassTransitFault<>)
                ? MassTransitFaultWriter.NameOf(NameOf(type.GenericTypeArguments[0]))
                : _options.NameOf?.Invoke(type) ?? MassTransitNames.Of(type);
        string? chosen = _options.FindRouting(type)?.Exchange ?? MassTransitNames.FindEntityName(type);
        return (name, chosen ?? MassTransitNames.ExchangeOf(name));
    }

    private string KindOf(Type type) => _options.FindRouting(type)?.ExchangeType ?? ExchangeType.Fanout;

    private string KeyForAll(Type type) => KindOf(type) == ExchangeType.Topic ? "#" : "";

    private IEnumerable<(string Exchange, string Key)> BindingsOf(IncomingMessage message) =>
        from exchange in FormerNamesOf(message).Select(MassTransitNames.ExchangeOf).Prepend(ExchangeOf(message.Type))
        from key in _options.FindRouting(message.Type)?.BindingKeys ?? [KeyForAll(message.Type)]
        select (exchange, key);

    private async Task DeclareAsync(IChannel channel, Type type, CancellationToken cancellationToken)
    {
        string exchange = ExchangeOf(type);
        await DeclareAsync(channel, exchange, KindOf(type), cancellationToken).ConfigureAwait(false);
        if (!_options.DeclaresTopology)
            return;

        foreach (Type target in MassTransitNames.BasesOf(type).Where(each => ExchangeOf(each) != exchange))
        {
            await DeclareAsync(channel, ExchangeOf(target), KindOf(target), cancellationToken).ConfigureAwait(false);
            await channel.ExchangeBindAsync(
                ExchangeOf(target), exchange, KeyForAll(type), cancellationToken: cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private Task DeclareAsync(IChannel channel, string exchange, string kind, CancellationToken cancellationToken) =>
        channel.ExchangeDeclareAsync(
            exchange,
            kind,
            durable: true,
            autoDelete: false,
            passive: !_options.DeclaresTopology,
            cancellationToken: cancellationToken);
}
