using Catga.Execution;
using Catga.Inbox;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Identifies the reply to a message.</summary>
/// <param name="Id">
/// A digest of the kind of the reply, the name and the id of the message, and its caller. Databases limit the length of
/// a key, and names have no limit.
/// </param>
/// <param name="MessageName">The name of the message.</param>
/// <param name="MessageId">The id of the message.</param>
/// <param name="Digest">The digest of the message's content; null when contents are not compared.</param>
internal sealed record ReplyKey(Guid Id, string MessageName, Guid MessageId, byte[]? Digest)
{
    /// <summary>The key that this one is derived from.</summary>
    internal InboxKey Message { get; private init; }

    /// <summary>The key of a message that the inbox handles.</summary>
    internal static ReplyKey Of(InboxKey key) => Create("inbox", key);

    /// <summary>The key of a command that another node has forwarded.</summary>
    internal static ReplyKey Of(DeduplicationContext deduplication) => OfCommand(deduplication.Key);

    /// <inheritdoc cref="Of(DeduplicationContext)"/>
    internal static ReplyKey OfCommand(InboxKey key) => Create("command", key);

    private static ReplyKey Create(string kind, InboxKey key) => new(
        CreateId(kind, key.MessageName, key.MessageId, key.Caller),
        key.MessageName,
        key.MessageId,
        key.Digest.IsEmpty ? null : ReplySuffix.Toggle(key.Digest.Span, key.Suffix))
    { Message = key };

    // The length before each text prevents two different keys from having the same bytes.
    private static Guid CreateId(string kind, string messageName, Guid messageId, string? caller) =>
        TextHashId.Of($"{kind} {messageId} {messageName.Length} {messageName} {caller?.Length} {caller}");
}
