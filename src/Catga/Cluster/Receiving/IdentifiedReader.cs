using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Catga.Messaging;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Receiving;

/// <summary>Reads messages, and gives the id of the envelope to those that have no id in their content.</summary>
internal sealed class IdentifiedReader(MessageReader reader, IOptions<MessageSerializerOptions> options)
{
    internal object Read(MessageEnvelope envelope)
    {
        object message = reader.Read(envelope);
        return message is IIdentified { MessageId: var id } && id == Guid.Empty
            && FindMember(message.GetType()) is { } member
                ? reader.Read(envelope with { Payload = AddId(envelope, member) })
                : message;
    }

    private string? FindMember(Type type) =>
        options.Value.Json.GetTypeInfo(type).Properties.FirstOrDefault(static member =>
            member.AttributeProvider is PropertyInfo { Name: nameof(IIdentified.MessageId) })?.Name;

    private static byte[] AddId(MessageEnvelope envelope, string member)
    {
        // The sender can have written the names as they are declared.
        JsonNodeOptions names = new() { PropertyNameCaseInsensitive = true };
        JsonObject content = JsonNode.Parse(envelope.Payload.Span, names)!.AsObject();
        content[member] = envelope.Id;
        return Encoding.UTF8.GetBytes(content.ToJsonString());
    }
}
