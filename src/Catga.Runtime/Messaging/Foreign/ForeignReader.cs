using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Options;

namespace Catga.Messaging.Foreign;

/// <summary>Adapts messages from other services, so that they are either read as intended or rejected.</summary>
internal sealed class ForeignReader(IMessageRegistry registry, IOptions<MessageSerializerOptions> options)
{
    private readonly MessageSerializerOptions _options = options.Value;
    private readonly ConcurrentDictionary<JsonTypeInfo, DeserializableMembers> _members = new();

    /// <summary>Returns the message with content that the serializer understands.</summary>
    /// <exception cref="UndeliverableMessageException">The content does not fit the type of the message.</exception>
    internal MessageEnvelope Adapt(MessageEnvelope envelope)
    {
        // MessageReader reports each of these failures.
        if (envelope.Payload.Length > _options.MaxPayloadBytes
            || !registry.TryGetType(envelope.Name, out Type? type)
            || !_options.Json.TryGetTypeInfo(type, out JsonTypeInfo? contract))
        {
            return envelope;
        }

        ForeignJsonRewriter rewriter = new(_options.Json, each => _members.GetOrAdd(each, static known => new(known)));
        ReadOnlyMemory<byte> content = rewriter.Adapt(envelope.Payload, contract);
        if (rewriter.Refusal is { } refusal)
            throw new UndeliverableMessageException(envelope, refusal);
        if (rewriter.Problems.Count > 0)
        {
            throw new UndeliverableMessageException(
                envelope,
                $"Its content does not match {type.Name}: {string.Join(' ', rewriter.Problems)} If a sender may omit a "
                + "member, make it nullable or give it a default value.");
        }

        return envelope with { Payload = content };
    }
}
