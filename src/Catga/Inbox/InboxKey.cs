using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Catga.Inbox;

/// <summary>Identifies a message by its name, its ID and its caller. The digest is not compared.</summary>
/// <param name="MessageName">
/// The name that identifies the message outside this process. Messages with different names can have the same ID.
/// </param>
/// <param name="MessageId">The ID that the sender chose.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct InboxKey(string MessageName, Guid MessageId)
{
    /// <summary>The name of the caller. Messages from different callers can have the same ID.</summary>
    /// <value>Null when the store does not compare callers. Default: null.</value>
    public string? Caller { get; init; }

    /// <summary>
    /// A digest of the message content, which lets a store reject a message that reuses an ID with different content.
    /// </summary>
    /// <value>Empty when the store does not compare contents. Default: empty.</value>
    public ReadOnlyMemory<byte> Digest { get; init; }

    /// <summary>
    /// The type and the JSON that <see cref="Digest"/> is calculated from; null if they are not known.
    /// </summary>
    internal (Type Type, ReadOnlyMemory<byte> Json)? Content { get; init; }

    /// <inheritdoc/>
    public bool Equals(InboxKey other) =>
        MessageName == other.MessageName && MessageId == other.MessageId && Caller == other.Caller;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(MessageName, MessageId, Caller);

    /// <inheritdoc/>
    public override string ToString() => $"{MessageName} {MessageId}";

    /// <summary>Whether a recorded digest belongs to the message, as this or an earlier release writes it.</summary>
    internal bool HasDigest(ReadOnlySpan<byte> digest, Messaging.Values.ValueSerializer values) =>
        InboxKeyLocks.HaveSameContent(digest, Digest.Span)
        || (Content is var (type, json) && values.IsEarlierDigest(digest, type, json.Span));

    /// <summary>Adds the JSON of the message, and its digest.</summary>
    internal InboxKey WithContent(Type type, ReadOnlyMemory<byte> json) =>
        this with { Digest = SHA256.HashData(json.Span), Content = (type, json) };
}
