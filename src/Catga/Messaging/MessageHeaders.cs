using System.Collections.ObjectModel;

namespace Catga.Messaging;

/// <summary>The names of the headers that Catga adds to messages.</summary>
public static class MessageHeaders
{
    /// <summary>
    /// The value is <c>true</c> when the message may have been published before. The receiver should then check the id.
    /// </summary>
    public const string Redelivered = "catga-redelivered";

    /// <summary>The value is <c>true</c> when the message was a dead letter that someone published again.</summary>
    public const string Replayed = "catga-replayed";

    /// <summary>An id that a client or another service has chosen for a piece of work. It always travels on.</summary>
    public const string CorrelationId = "catga-correlation-id";

    /// <summary>
    /// The id that all messages share which one request or one first message has caused. It always travels on.
    /// </summary>
    public const string ConversationId = "catga-conversation-id";

    /// <summary>No headers.</summary>
    public static IReadOnlyDictionary<string, string> None => ReadOnlyDictionary<string, string>.Empty;
}
