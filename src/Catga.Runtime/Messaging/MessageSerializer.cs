using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging.Values;
using Microsoft.Extensions.Options;

namespace Catga.Messaging;

/// <summary>
/// Converts messages to JSON and back. It also works in applications that are trimmed or compiled ahead of time.
/// </summary>
public sealed class MessageSerializer
{
    /// <summary>The media type of the serialized messages.</summary>
    public const string ContentType = "application/json";

    private readonly MessageSerializerOptions _options;
    private readonly JsonSerializerOptions _json;

    /// <summary>Creates the serializer.</summary>
    /// <param name="options">The JSON options and the maximum size.</param>
    public MessageSerializer(IOptions<MessageSerializerOptions> options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options.Value;
        RoundTripResolver.AddTo(_options.Json);
        _json = _options.UsesDeclaredNames ? new(_options.Json) { PropertyNamingPolicy = null } : _options.Json;
    }

    /// <summary>Serializes a message.</summary>
    /// <param name="message">The message.</param>
    /// <returns>The JSON, in UTF-8.</returns>
    /// <exception cref="InvalidOperationException">
    /// The JSON options do not contain the type, the message is too large, or one of its values would not survive a
    /// round trip.
    /// </exception>
    public byte[] Serialize(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        return Write(message, _options.MaxPayloadBytes)
            ?? throw new InvalidOperationException($"The payload of {message.GetType()} is {DescribeLimit()}");
    }

    /// <summary>Deserializes a message.</summary>
    /// <param name="payload">The JSON, in UTF-8. It can come from another process.</param>
    /// <param name="messageType">The type of the message.</param>
    /// <returns>The message.</returns>
    /// <exception cref="JsonException">The JSON is not a message of this type, or it is too large.</exception>
    /// <exception cref="InvalidOperationException">The JSON options do not contain the type.</exception>
    public object Deserialize(ReadOnlySpan<byte> payload, Type messageType)
    {
        ArgumentNullException.ThrowIfNull(messageType);
        if (payload.Length > _options.MaxPayloadBytes)
            throw new JsonException($"The payload has {payload.Length} bytes, {DescribeLimit()}");

        return JsonSerializer.Deserialize(payload, TypeInfoOf(messageType))
            ?? throw new JsonException($"The payload is null, but a {messageType} was expected.");
    }

    /// <summary>Deserializes a message that a release of this application has written, with its notes.</summary>
    /// <exception cref="JsonException">The message cannot be read whole.</exception>
    internal object DeserializeWhole(ReadOnlySpan<byte> payload, string? notes, Type messageType) =>
        payload.Length > _options.MaxPayloadBytes
            ? Deserialize(payload, messageType)
            : _options.Values.Read(payload, notes, TypeInfoOf(messageType), ValueRole.Message)
                ?? throw new JsonException($"The payload is null, but a {messageType} was expected.");

    /// <summary>Returns the notes for the JSON of a message; null if it needs none.</summary>
    internal string? Annotate(ReadOnlySpan<byte> payload, Type messageType) =>
        _options.Values.Annotate(payload, TypeInfoOf(messageType));

    /// <summary>Serializes the command of a job, which has no headers for its notes.</summary>
    internal string SerializeForJob(object command) => Encoding.UTF8.GetString(
        _options.Values.Embed(Serialize(command), TypeInfoOf(command.GetType()), ValueRole.Message));

    /// <summary>Serializes a message like <see cref="Serialize"/>, but gives up early if it is too large.</summary>
    /// <param name="message">The message.</param>
    /// <param name="maxBytes">The size limit. Text counts as UTF-8, even where the JSON escapes it.</param>
    /// <returns>Null if the message exceeds this limit, or its JSON exceeds the limit in the options.</returns>
    internal byte[]? SerializeWithin(object message, int maxBytes)
    {
        int limit = (int)long.Min(6L * maxBytes, _options.MaxPayloadBytes);
        byte[]? json = Write(message, limit);
        return json is null || (json.Length > maxBytes && SizeLimitedJsonWriter.CountAsUtf8(json) > maxBytes)
            ? null
            : json;
    }

    private byte[]? Write(object message, int limit)
    {
        try
        {
            JsonTypeInfo contract = TypeInfoOf(message.GetType());
            byte[]? json = SizeLimitedJsonWriter.Write(message, contract, limit);
            if (json is not null)
                _options.Observers.Notify(message);
            return json;
        }
        catch (NotSupportedException refusal)
        {
            throw new InvalidOperationException(
                $"{message.GetType()} cannot be sent as JSON. {refusal.Message}", refusal);
        }
    }

    private JsonTypeInfo TypeInfoOf(Type messageType) =>
        _json.TryGetTypeInfo(messageType, out JsonTypeInfo? typeInfo)
            ? typeInfo
            : throw new InvalidOperationException(
                $"The JSON options do not contain {messageType}. Add it to a JsonSerializerContext, and insert that "
                + "context into MessageSerializerOptions.Json.TypeInfoResolverChain.");

    private string DescribeLimit() =>
        $"more than MessageSerializerOptions.MaxPayloadBytes allows ({_options.MaxPayloadBytes}).";
}
