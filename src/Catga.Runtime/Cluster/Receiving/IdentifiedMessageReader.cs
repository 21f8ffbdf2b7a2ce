using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Messaging.Foreign;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Receiving;

/// <summary>Deserializes messages, and uses the envelope's ID for those whose content has none.</summary>
internal sealed class IdentifiedMessageReader(
    MessageReader reader, ForeignReader foreign, IMessageRegistry registry, RouteCatalog catalog,
    IOptions<MessageSerializerOptions> options)
{
    /// <summary>
    /// Reads a message of a bus. <paramref name="hasOwnSender"/> is whether its sender has this service's name.
    /// </summary>
    internal object Read(MessageEnvelope envelope, bool hasOwnSender)
    {
        // Two services can have one name, so the application must also publish such messages.
        if (hasOwnSender && registry.TryGetType(envelope.Name, out Type? type)
            && catalog.EnqueuedMessages.Contains(type))
        {
            object own = reader.Read(envelope, isOwn: true);
            if (!LacksId(own))
                return own;

            envelope = envelope with
            {
                Payload = options.Value.Values.Adapt(
                    envelope.Payload.Span, envelope.Notes, options.Value.Json.GetTypeInfo(type)),
            };
        }

        envelope = foreign.Adapt(envelope);
        object message = reader.Read(envelope, isOwn: false);
        return LacksId(message) && FindId(options.Value.Json.GetTypeInfo(message.GetType())) is { } member
            ? reader.Read(envelope with { Payload = AddId(envelope.Payload.Span, member, envelope.Id) }, isOwn: false)
            : message;

        static bool LacksId(object message) => message is IIdentified { MessageId: var id } && id == Guid.Empty;
    }

    internal static JsonPropertyInfo? FindId(JsonTypeInfo contract) => contract.Type.IsAssignableTo(typeof(IIdentified))
        ? contract.Properties.FirstOrDefault(static member =>
            member.AttributeProvider is PropertyInfo { Name: nameof(IIdentified.MessageId) })
        : null;

    internal static byte[] AddId(ReadOnlySpan<byte> json, JsonPropertyInfo member, Guid id, string? parent = null)
    {
        // The sender may have written the member names as declared, instead of in camel case.
        JsonNode? content = JsonNode.Parse(
            json,
            new JsonNodeOptions { PropertyNameCaseInsensitive = true },
            new JsonDocumentOptions
            {
                MaxDepth = member.Options.MaxDepth,
                CommentHandling = member.Options.ReadCommentHandling,
                AllowTrailingCommas = member.Options.AllowTrailingCommas,
            });
        ((parent is null ? content : content?[parent]) as JsonObject)?[member.Name] = id;
        return Encoding.UTF8.GetBytes(content?.ToJsonString() ?? "null");
    }
}
