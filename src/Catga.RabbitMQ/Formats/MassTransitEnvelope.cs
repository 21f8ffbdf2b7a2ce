using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>The JSON that MassTransit puts around a message.</summary>
/// <param name="Id">The id of the message.</param>
/// <param name="Names">
/// The names of its type, its base classes and its interfaces, without the prefix of the URN.
/// </param>
/// <param name="Message">The message, as JSON.</param>
/// <param name="TraceParent">The trace; null if there is none.</param>
/// <param name="FailureAddress">Where the sender wants to be told about a failure; null if it does not say.</param>
internal sealed record MassTransitEnvelope(
    Guid Id, IReadOnlyList<string> Names, byte[] Message, string? TraceParent, string? FailureAddress)
{
    internal const string ActivityId = "MT-Activity-Id";

    private const string ContentType = "application/vnd.masstransit+json";
    private const string OriginalId = "MT-OriginalMessageId";

    internal static BasicProperties CreateProperties(Guid id, string? traceParent, string? key = null)
    {
        Dictionary<string, object?> headers = new(StringComparer.Ordinal);
        if (traceParent is not null)
            headers[ActivityId] = traceParent;
        if (key is not null)
            headers[HeaderNames.Key] = key;
        return new()
        {
            MessageId = id.ToString(),
            ContentType = ContentType,
            DeliveryMode = DeliveryModes.Persistent,
            Headers = headers,
        };
    }

    internal static byte[] Write(
        Guid id, IEnumerable<string> names, ReadOnlySpan<byte> message, DateTimeOffset now, string? traceParent)
    {
        ArrayBufferWriter<byte> buffer = new(message.Length + 512);
        using (Utf8JsonWriter writer = new(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("messageId", id);
            writer.WriteString("conversationId", id);
            writer.WriteStartArray("messageType");
            foreach (string name in names)
                writer.WriteStringValue(MassTransitNames.Urn + name);
            writer.WriteEndArray();
            writer.WritePropertyName("message");
            writer.WriteRawValue(message, skipInputValidation: true);
            writer.WriteString("sentTime", now.UtcDateTime);
            writer.WriteStartObject("headers");
            if (traceParent is not null)
                writer.WriteString(ActivityId, traceParent);
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Reads an envelope.</summary>
    /// <exception cref="FormatException">The content is no envelope.</exception>
    internal static MassTransitEnvelope Read(ReadOnlyMemory<byte> body)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            JsonElement envelope = document.RootElement;
            JsonElement headers = Find(envelope, "headers") ?? default;
            return new(
                Guid.Parse(FindText(headers, OriginalId) ?? FindText(envelope, "messageId")!),
                ReadNames(envelope.GetProperty("messageType")),
                JsonMarshal.GetRawUtf8Value(envelope.GetProperty("message")).ToArray(),
                FindText(headers, ActivityId),
                FindText(envelope, "faultAddress") ?? FindText(envelope, "responseAddress"));
        }
        catch (Exception failure) when (failure is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or ArgumentNullException)
        {
            throw new FormatException(
                "The content is not an envelope of MassTransit with an id. Its sender has to use the JSON serializer "
                + $"of MassTransit. {failure.Message}",
                failure);
        }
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
        return names.Length > 0 ? names : throw new FormatException("Its member messageType names no type.");
    }

    private static string? FindText(JsonElement parent, string name) =>
        Find(parent, name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    private static JsonElement? Find(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement value) ? value : null;
}
