using System.Collections.ObjectModel;

namespace Catga.Messaging;

/// <summary>The names of the headers that Catga adds to messages.</summary>
public static class MessageHeaders
{
    /// <summary>
    /// The value is <c>true</c> when the message may have been published before. The receiver should then check the ID.
    /// </summary>
    public const string Redelivered = "catga-redelivered";

    /// <summary>The value is <c>true</c> when the message is a replayed dead letter.</summary>
    public const string Replayed = "catga-replayed";

    /// <summary>An ID that a client or another service assigned to an operation. It is always propagated.</summary>
    public const string CorrelationId = "catga-correlation-id";

    /// <summary>
    /// The ID shared by all messages that result from one request or initial message. It is always propagated.
    /// </summary>
    public const string ConversationId = "catga-conversation-id";

    /// <summary>What another release needs to read the payload.</summary>
    internal const string Notes = "catga-value-notes";

    /// <summary>No headers.</summary>
    public static IReadOnlyDictionary<string, string> None => ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Copies headers, so that their names ignore case. Later ones replace earlier ones.</summary>
    internal static Dictionary<string, string> Join(params ReadOnlySpan<IReadOnlyDictionary<string, string>?> parts)
    {
        Dictionary<string, string> all = new(StringComparer.OrdinalIgnoreCase);
        foreach (IReadOnlyDictionary<string, string>? part in parts)
        {
            foreach ((string name, string value) in part ?? None)
                all[name] = value;
        }

        return all;
    }
}
