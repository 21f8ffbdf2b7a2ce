using System.Diagnostics;

namespace Catga.Messaging;

/// <summary>
/// Creates the envelopes of messages, with a new ID, the registered name, the serialized content and the current trace.
/// </summary>
/// <param name="registry">The registered messages.</param>
/// <param name="serializer">Serializes the content.</param>
/// <param name="clock">Provides the time that is part of each ID.</param>
public sealed class MessageWriter(IMessageRegistry registry, MessageSerializer serializer, TimeProvider clock)
{
    /// <summary>Returns the headers that the current code propagates.</summary>
    internal Func<IReadOnlyDictionary<string, string>>? FindHeaders { get; init; }

    internal LostMemberCheck? LostMembers { get; init; }

    /// <summary>Creates the envelope of a message. Later changes to the message do not change the envelope.</summary>
    /// <param name="message">The message.</param>
    /// <param name="key">Messages with the same key keep their order; null when the order does not matter.</param>
    /// <returns>The envelope. Its ID is a version 7 UUID.</returns>
    /// <exception cref="InvalidOperationException">
    /// The message is not registered, cannot be serialized, or is too large.
    /// </exception>
    public MessageEnvelope Write(object message, string? key = null)
    {
        ArgumentNullException.ThrowIfNull(message);
        Activity? cause = Activity.Current is { IdFormat: ActivityIdFormat.W3C } current ? current : null;
        MessageEnvelope envelope = new()
        {
            Id = Guid.CreateVersion7(clock.GetUtcNow()),
            Name = registry.GetName(message.GetType()),
            Payload = serializer.Serialize(message),
            Key = key,
            TraceParent = cause?.Id,
            TraceState = cause?.TraceStateString,
            Headers = FindHeaders?.Invoke() ?? MessageHeaders.None,
        };
        LostMembers?.CheckValue(message);
        return envelope.WithNotes(serializer.Annotate(envelope.Payload.Span, message.GetType()));
    }
}
