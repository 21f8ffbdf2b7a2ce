using Catga.Messaging;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Formats;

/// <summary>Sends the JSON as it is, and everything else in the properties of AMQP.</summary>
internal sealed class PlainFormat(
    IOptions<RabbitMqOptions> options, IMessageRegistry registry, IHostEnvironment application) : IMessageFormat
{
    private readonly RabbitMqOptions _options = options.Value;

    public string FailedQueueSuffix => ".failed";

    public Task DeclareExchangesAsync(IChannel channel, CancellationToken cancellationToken) =>
        channel.ExchangeDeclareAsync(
            _options.Exchange,
            _options.ExchangeType,
            _options.ExchangeIsDurable,
            autoDelete: false,
            passive: !_options.DeclaresTopology,
            cancellationToken: cancellationToken);

    public async Task BindAsync(
        IChannel channel,
        string queue,
        IReadOnlyCollection<IncomingMessage> messages,
        CancellationToken cancellationToken)
    {
        foreach (IncomingMessage message in messages)
        {
            await channel.QueueBindAsync(
                queue, _options.Exchange, NameOf(message.Type, message.Name), cancellationToken: cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public MessageEnvelope[] Read(BasicDeliverEventArgs delivery, IReadOnlyCollection<IncomingMessage> messages)
    {
        IReadOnlyBasicProperties properties = delivery.BasicProperties;
        string routingKey = properties.FindRoutingKey(delivery.RoutingKey);
        IncomingMessage? known = Find(properties.Type) ?? Find(routingKey);
        MessageEnvelope envelope = new()
        {
            Id = MessageIds.Find(properties, delivery.Body, _options),
            Name = known?.Name ?? properties.Type ?? routingKey,
            Payload = delivery.Body,
            Key = properties.ReadText(HeaderNames.Key),
            TraceParent = properties.ReadText(HeaderNames.TraceParent),
            TraceState = properties.ReadText(HeaderNames.TraceState),
            Headers = ReadHeaders(properties),
        };
        return [envelope];

        IncomingMessage? Find(string? name) =>
            messages.FirstOrDefault(message => NameOf(message.Type, message.Name) == name);
    }

    public Publication Write(MessageEnvelope envelope)
    {
        string name = registry.TryGetType(envelope.Name, out Type? type) ? NameOf(type, envelope.Name) : envelope.Name;
        BasicProperties properties = new()
        {
            MessageId = envelope.Id.ToString(),
            Type = name,
            AppId = application.ApplicationName,
            ContentType = envelope.ContentType,
            DeliveryMode = DeliveryModes.Persistent,
            Headers = WriteHeaders(envelope),
        };
        return new(_options.Exchange, name, properties, envelope.Payload);
    }

    private string NameOf(Type type, string registeredName) => _options.NameOf?.Invoke(type) ?? registeredName;

    private static Dictionary<string, string> ReadHeaders(IReadOnlyBasicProperties properties)
    {
        Dictionary<string, string> headers = new(StringComparer.Ordinal);
        foreach ((string name, object? value) in properties.Headers ?? new Dictionary<string, object?>())
        {
            if (HeaderReader.ToText(value) is { } text)
                headers[name] = text;
        }

        return headers;
    }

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
}
