using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Catga.Messaging;
using Catga.Messaging.Foreign;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>The JSON that MassTransit puts around a message.</summary>
/// <param name="Id">The id of the message.</param>
/// <param name="Names">
/// The names of its type, its base classes and its interfaces, without the prefix of the URN.
/// </param>
/// <param name="Message">The message, as JSON.</param>
/// <param name="TraceParent">The trace; null if there is none.</param>
/// <param name="Headers">The headers, with the ids listed in <see cref="MessageHeaders"/>.</param>
internal sealed record MassTransitEnvelope(
    Guid Id,
    IReadOnlyList<string> Names,
    ReadOnlyMemory<byte> Message,
    string? TraceParent,
    IReadOnlyDictionary<string, string> Headers)
{
    internal const string ActivityId = "MT-Activity-Id";

    private const string ContentType = "application/vnd.masstransit+json";
    private const string OriginalId = "MT-OriginalMessageId";

    /// <summary>The sender's fault address; null if it has not set one.</summary>
    internal string? FailureAddress { get; private init; }

    /// <summary>Whether the sender waits for a response.</summary>
    internal bool IsRequest { get; private init; }

    private Guid? CorrelationId => FindId(MessageHeaders.CorrelationId);

    // A MassTransit consumer copies these to its outgoing messages, unlike its ids and its own trace header.
    private IEnumerable<KeyValuePair<string, string>> SentHeaders => Headers
        .Where(header => header.Key == MessageHeaders.CorrelationId || !IsOfOneMessage(header.Key))
        .Concat(TraceParent is null ? [] : [new(ActivityId, TraceParent), new(HeaderNames.TraceParent, TraceParent)]);

    /// <summary>Reads an envelope.</summary>
    /// <exception cref="FormatException">The content is not an envelope.</exception>
    internal static MassTransitEnvelope Read(ReadOnlyMemory<byte> body)
    {
        try
        {
            using JsonDocument document = ForeignDocument.Parse(body);
            JsonElement envelope = document.RootElement;
            Dictionary<string, string> headers = ReadHeaders(envelope);
            return new(
                Guid.Parse(headers.GetValueOrDefault(OriginalId) ?? FindText(envelope, "messageId")!),
                ReadNames(envelope.GetProperty("messageType")),
                JsonMarshal.GetRawUtf8Value(envelope.GetProperty("message")).ToArray(),
                headers.GetValueOrDefault(ActivityId) ?? headers.GetValueOrDefault(HeaderNames.TraceParent),
                headers)
            {
                FailureAddress = FindText(envelope, "faultAddress") ?? FindText(envelope, "responseAddress"),
                IsRequest = FindText(envelope, "requestId") is not null
                    && FindText(envelope, "responseAddress") is not null,
            };
        }
        catch (Exception failure) when (failure is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or ArgumentNullException)
        {
            throw new FormatException(
                "The content is not a MassTransit envelope with an ID. The sender must use MassTransit's JSON "
                + $"serializer. {failure.Message}",
                failure);
        }
    }

    internal BasicProperties CreateProperties(string? key = null)
    {
        // MassTransit reads the other headers from the envelope, where they can be larger than a frame.
        Dictionary<string, object?> headers = new(StringComparer.Ordinal);
        if (TraceParent is { Length: <= byte.MaxValue })
            headers[ActivityId] = TraceParent;
        if (key is not null)
            headers[HeaderNames.Key] = key;
        return new()
        {
            MessageId = Id.ToString(),
            CorrelationId = CorrelationId?.ToString(),
            ContentType = ContentType,
            DeliveryMode = DeliveryModes.Persistent,
            Headers = headers,
        };
    }

    internal byte[] Write(DateTimeOffset now)
    {
        ArrayBufferWriter<byte> buffer = new(Message.Length + 512);
        using (Utf8JsonWriter writer = new(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("messageId", Id);
            writer.WriteString("conversationId", FindId(MessageHeaders.ConversationId) ?? Id);
            if (CorrelationId is { } correlation)
                writer.WriteString("correlationId", correlation);
            writer.WriteStartArray("messageType");
            foreach (string name in Names)
                writer.WriteStringValue(MassTransitNames.Urn + name);
            writer.WriteEndArray();
            writer.WritePropertyName("message");
            writer.WriteRawValue(Message.Span, skipInputValidation: true);
            writer.WriteString("sentTime", now.UtcDateTime);
            writer.WriteStartObject("headers");
            foreach ((string name, string value) in SentHeaders)
                writer.WriteString(name, value);
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static bool IsOfOneMessage(string header) =>
        header.StartsWith("catga-", StringComparison.Ordinal) || header.StartsWith("MT-", StringComparison.Ordinal)
        || header == HeaderNames.TraceParent || HeaderNames.IsOfBroker(header);

    private static Dictionary<string, string> ReadHeaders(JsonElement envelope)
    {
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
        if (Find(envelope, "headers") is { ValueKind: JsonValueKind.Object } given)
        {
            foreach (JsonProperty header in given.EnumerateObject())
            {
                if (header.Value.ValueKind != JsonValueKind.Null)
                    headers[header.Name] = FindText(header.Value) ?? header.Value.GetRawText();
            }
        }

        if (FindText(envelope, "correlationId") is { } correlation)
            headers[MessageHeaders.CorrelationId] = correlation;
        if (FindText(envelope, "conversationId") is { } conversation)
            headers[MessageHeaders.ConversationId] = conversation;
        return headers;
    }

    private static string[] ReadNames(JsonElement urns)
    {
        string[] names =
        [
            .. from urn in urns.EnumerateArray().Select(each => each.GetString()).OfType<string>()
            select urn.StartsWith(MassTransitNames.Urn, StringComparison.OrdinalIgnoreCase)
                ? urn[MassTransitNames.Urn.Length..]
                : urn,
        ];
        return names.Length > 0 ? names : throw new FormatException("Its messageType property lists no type.");
    }

    private static string? FindText(JsonElement parent, string name) => FindText(Find(parent, name) ?? default);

    private static string? FindText(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? value.GetString() : null;

    private static JsonElement? Find(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement value) ? value : null;

    // MassTransit rejects a message if these members contain anything other than a Guid.
    private Guid? FindId(string header) => Guid.TryParse(Headers.GetValueOrDefault(header), out Guid id) ? id : null;
}
