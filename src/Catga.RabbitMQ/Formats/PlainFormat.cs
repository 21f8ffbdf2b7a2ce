using System.Collections.Concurrent;
using System.Text;
using Catga.Dispatch;
using Catga.Messaging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Formats;

/// <summary>Sends the JSON as it is, and everything else in the properties of AMQP.</summary>
internal sealed class PlainFormat(
    IOptions<RabbitMqOptions> options, IMessageRegistry registry, MessageReader reader, ILogger<PlainFormat> logger)
    : IMessageFormat
{
    private const int MaxPropertyLength = 255;

    private readonly RabbitMqOptions _options = options.Value;
    private readonly MessageIdResolver _ids = new(options.Value, logger);
    private readonly ConcurrentDictionary<Type, string[]> _former = new();

    public string FailedQueueSuffix => ".failed";

    public async Task DeclareExchangesAsync(IChannel channel, CancellationToken cancellationToken)
    {
        IEnumerable<(string, string)> exchanges = _options.Messages.Values
            .Select(way => (way.Exchange ?? _options.Exchange, way.ExchangeType ?? _options.ExchangeType));
        foreach ((string name, string kind) in exchanges.Prepend((_options.Exchange, _options.ExchangeType)).Distinct())
        {
            // The exchanges of the broker itself, such as amq.topic, cannot be declared.
            await channel.ExchangeDeclareAsync(
                name,
                kind,
                _options.ExchangeIsDurable,
                autoDelete: false,
                passive: !_options.DeclaresTopology || name.StartsWith("amq.", StringComparison.Ordinal),
                cancellationToken: cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task BindAsync(
        IChannel channel,
        string queue,
        IReadOnlyCollection<IncomingMessage> messages,
        CancellationToken cancellationToken)
    {
        foreach (IncomingMessage message in messages)
        {
            foreach (string key in BindingKeysOf(message))
            {
                await channel.QueueBindAsync(queue, ExchangeOf(message), key, cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    public async Task UnbindAsync(
        IChannel channel, string queue, IncomingMessage message, CancellationToken cancellationToken)
    {
        foreach (string key in BindingKeysOf(message))
        {
            await channel.QueueUnbindAsync(queue, ExchangeOf(message), key, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public MessageEnvelope[] Read(
        BasicDeliverEventArgs delivery,
        IReadOnlyCollection<IncomingMessage> messages,
        IReadOnlyCollection<IncomingMessage> ofQueue)
    {
        IReadOnlyBasicProperties properties = delivery.BasicProperties;
        string routingKey = properties.FindRoutingKey(delivery.RoutingKey, delivery.Exchange);
        IncomingMessage? known = Find(properties.Type) ?? Find(routingKey)
            ?? (string.IsNullOrEmpty(properties.Type)
                ? FindWithoutName(properties.FindExchange(delivery.Exchange), routingKey, ofQueue)
                : null);
        Dictionary<string, string> headers = properties.ReadHeaders();
        if (properties.CorrelationId is { Length: > 0 } correlation)
            headers[MessageHeaders.CorrelationId] = correlation;
        MessageEnvelope envelope = new()
        {
            Id = _ids.Find(properties, delivery.Body),
            Name = known?.Name ?? properties.Type ?? routingKey,
            Payload = delivery.Body,
            Key = properties.ReadText(HeaderNames.Key),
            TraceParent = properties.ReadText(HeaderNames.TraceParent),
            TraceState = properties.ReadText(HeaderNames.TraceState),
            Headers = headers,
        };
        return [envelope];

        IncomingMessage? Find(string? name) =>
            messages.FirstOrDefault(message => NameOf(message.Type, message.Name) == name)
            ?? messages.FirstOrDefault(message => FormerNamesOf(message).Contains(name, StringComparer.Ordinal));
    }

    public IEnumerable<string> NamesOf(IncomingMessage message) =>
        [NameOf(message.Type, message.Name), .. FormerNamesOf(message)];

    public IEnumerable<string> NamesOf(BasicDeliverEventArgs delivery)
    {
        string routingKey = delivery.BasicProperties.FindRoutingKey(delivery.RoutingKey, delivery.Exchange);
        return delivery.BasicProperties.Type is { } type && type != routingKey ? [type, routingKey] : [routingKey];
    }

    public Publication Write(MessageEnvelope envelope)
    {
        string name = registry.TryGetType(envelope.Name, out Type? type) ? NameOf(type, envelope.Name) : envelope.Name;
        string? correlation = envelope.Headers.GetValueOrDefault(MessageHeaders.CorrelationId);
        BasicProperties properties = new()
        {
            MessageId = envelope.Id.ToString(),
            CorrelationId = Encoding.UTF8.GetByteCount(correlation ?? "") <= MaxPropertyLength ? correlation : null,
            Type = name,
            ContentType = envelope.ContentType,
            DeliveryMode = DeliveryModes.Persistent,
            Headers = WriteHeaders(envelope),
        };
        RabbitMqMessageOptions? way = _options.FindRouting(type);
        return new(
            way?.Exchange ?? _options.Exchange,
            way?.FindRoutingKey(() => reader.Read(envelope)) ?? name,
            properties,
            envelope.Payload);
    }

    private static IncomingMessage? Only(IEnumerable<IncomingMessage> messages) =>
        messages.DistinctBy(message => message.Name).ToArray() is [var only] ? only : null;

    private static Dictionary<string, object?> WriteHeaders(MessageEnvelope envelope)
    {
        Dictionary<string, object?> headers = new(StringComparer.Ordinal);
        foreach ((string name, string value) in envelope.Headers)
            headers[name] = value;
        if (envelope.Key is not null)
            headers[HeaderNames.Key] = envelope.Key;
        if (envelope.TraceParent is not null)
            headers[HeaderNames.TraceParent] = envelope.TraceParent;
        if (envelope.TraceState is not null)
            headers[HeaderNames.TraceState] = envelope.TraceState;
        return headers;
    }

    // In the service's exchange, the routing key is a message name. An unknown one may come from a newer replica.
    private IncomingMessage? FindWithoutName(
        string exchange, string routingKey, IReadOnlyCollection<IncomingMessage> ofQueue)
    {
        IncomingMessage[] ofExchange = [.. ofQueue.Where(message => ExchangeOf(message) == exchange)];
        bool isKeyAName = exchange == _options.Exchange && _options.ExchangeType != ExchangeType.Fanout;
        return Only(ofExchange.Where(message => BindingKeysOf(message).Contains(routingKey)))
            ?? Only(ofExchange.Where(
                message => !isKeyAName || _options.FindRouting(message.Type)?.BindingKeys is not null))
            ?? (isKeyAName ? null : Only(ofQueue));
    }

    private string[] FormerNamesOf(IncomingMessage message) => _former.GetOrAdd(message.Type, MessageNames.FormerOf);

    private string NameOf(Type type, string registeredName) => _options.NameOf?.Invoke(type) ?? registeredName;

    private string ExchangeOf(IncomingMessage message) =>
        _options.FindRouting(message.Type)?.Exchange ?? _options.Exchange;

    private IReadOnlyList<string> BindingKeysOf(IncomingMessage message) =>
        _options.FindRouting(message.Type)?.BindingKeys ?? [.. NamesOf(message)];
}
