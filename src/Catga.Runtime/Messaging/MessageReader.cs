using System.Text.Json;
using Catga.Messaging.Values;

namespace Catga.Messaging;

/// <summary>Reads messages from envelopes. Only messages with a registered name can be read.</summary>
/// <param name="registry">The registered messages.</param>
/// <param name="serializer">Deserializes the content.</param>
public sealed class MessageReader(IMessageRegistry registry, MessageSerializer serializer)
{
    /// <summary>Reads the message of an envelope.</summary>
    /// <param name="envelope">
    /// The envelope. A message of the outbox is read whole or not at all. Any other one can come from another service,
    /// so members that the type lacks are skipped.
    /// </param>
    /// <returns>The message.</returns>
    /// <exception cref="UndeliverableMessageException">
    /// The name is not registered, or the content cannot be read as this message.
    /// </exception>
    public object Read(MessageEnvelope envelope) => Read(envelope, isOwn: envelope is { IsOfOutbox: true });

    /// <summary>Reads a message. If this application has written it, it is read whole or not at all.</summary>
    internal object Read(MessageEnvelope envelope, bool isOwn)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        if (!registry.TryGetType(envelope.Name, out Type? messageType))
            throw new UndeliverableMessageException(envelope, DescribeUnknownName());

        if (!string.Equals(envelope.ContentType, MessageSerializer.ContentType, StringComparison.OrdinalIgnoreCase))
        {
            throw new UndeliverableMessageException(
                envelope,
                $"Its content type is '{envelope.ContentType}', "
                + $"but only '{MessageSerializer.ContentType}' is supported.");
        }

        try
        {
            return isOwn
                ? serializer.DeserializeWhole(envelope.Payload.Span, envelope.Notes, messageType)
                : serializer.Deserialize(envelope.Payload.Span, messageType);
        }
        catch (UnreadableValueException failure)
        {
            throw new UndeliverableMessageException(envelope, failure.Message, failure) { IsUnknown = true };
        }
        catch (JsonException failure)
        {
            throw new UndeliverableMessageException(
                envelope, $"Its payload cannot be read as {messageType}: {failure.Message}", failure);
        }
    }

    private string DescribeUnknownName()
    {
        const int Shown = 20;
        int others = registry.Names.Count - Shown;
        string known = registry.Names.Count == 0 ? "none" : string.Join(", ", registry.Names.Take(Shown));
        string more = others > 0 ? $" and {others} more" : "";
        return "No message with this name is registered here. Add a handler for it or call AddMessage. Registered "
            + $"messages: {known}{more}.";
    }
}
