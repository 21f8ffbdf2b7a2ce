using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Catga.Cluster;

namespace Catga.Inbox;

/// <summary>Identifies a message by its name, its ID and its caller. The digest is not compared.</summary>
/// <param name="MessageName">
/// The name that identifies the message outside this process. Messages with different names can have the same ID.
/// </param>
/// <param name="MessageId">
/// The ID that the sender chose. If the application declares tenants, it is derived from that ID and the tenant.
/// </param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct InboxKey(string MessageName, Guid MessageId)
{
    /// <summary>The name of the caller. Messages from different callers can have the same ID.</summary>
    /// <value>Null when the store does not compare callers. Default: null.</value>
    public string? Caller { get; init; }

    /// <summary>
    /// A digest of the message content, its context headers and its user. It lets a store reject a message that reuses
    /// an ID.
    /// </summary>
    /// <value>Empty when the store does not compare contents. Default: empty.</value>
    public ReadOnlyMemory<byte> Digest { get; init; }

    /// <summary>
    /// The type and the JSON that <see cref="Digest"/> is calculated from; null if they are not known.
    /// </summary>
    internal (Type Type, ReadOnlyMemory<byte> Json)? Content { get; init; }

    /// <summary>
    /// The key that the message had before the application declared tenants. A reply under that key can belong to
    /// another tenant, so it counts only if its digest matches.
    /// </summary>
    internal InboxKey? Alternate => AlternateId is { } id
        ? this with
        {
            MessageId = id,
            AlternateId = null,
            Requester = Requester with
            {
                MayMeetOtherTenant = Requester.Headers != Requester.HeadersWithoutTenant
                    && (Caller is null ? Requester.User is not null : IdempotencyKeyOwner.IsAnonymous(Caller)),
            },
        }
        : null;

    /// <summary>What a store appends to the JSON of the reply. See <see cref="ReplySuffix"/>.</summary>
    internal byte[] Suffix => ReplySuffix.Of(Requester);

    private Guid? AlternateId { get; init; }

    private Requester Requester { get; init; }

    /// <inheritdoc/>
    public bool Equals(InboxKey other) =>
        MessageName == other.MessageName && MessageId == other.MessageId && Caller == other.Caller;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(MessageName, MessageId, Caller);

    /// <inheritdoc/>
    public override string ToString() => $"{MessageName} {MessageId}";

    /// <summary>Returns an error unless a recorded digest belongs to this message. An empty one always does.</summary>
    /// <param name="recorded">The digest of the first message with this key.</param>
    /// <param name="values">Recognizes the digests of earlier versions of the message; null if there are none.</param>
    internal CatgaError? CheckDigest(ReadOnlySpan<byte> recorded, IEarlierDigests? values = null)
    {
        if (recorded.IsEmpty || Digest.IsEmpty || recorded.SequenceEqual(Digest.Span))
            return null;
        if (recorded.Length != SHA256.HashSizeInBytes || Digest.Length != recorded.Length)
            return ClusterErrors.IdReused(MessageName);

        ReadOnlySpan<byte> start = recorded[..Requester.ContentLength];
        byte[]? content = Digest.Span.StartsWith(start) ? Requester.Toggle(Digest.Span)
            : Content is var (type, json) ? values?.FindEarlierDigest(start, type, json.Span)
            : null;
        return content is null ? ClusterErrors.IdReused(MessageName) : Requester.Check(recorded, content, MessageName);
    }

    /// <summary>Adds the context headers and the user to the digest of the content.</summary>
    internal InboxKey From(Requester requester)
    {
        // The user of an idempotency key is a part of the key.
        requester = IdempotencyKeyOwner.IsOwner(Caller) ? requester with { User = null } : requester;
        return this with
        {
            Requester = requester,
            Digest = requester is { Headers: null or 0, User: null or 0 } ? Digest : requester.Toggle(Digest.Span),
        };
    }

    /// <summary>Gives the message an ID that no other tenant has.</summary>
    /// <param name="tenant">The tenant; null for code without one, whose replies are separate too.</param>
    /// <param name="isOfRequest">
    /// Whether an HTTP request has sent the command. If it has no tenant header, it can come from a replica that does
    /// not declare tenants yet. It then keeps its ID, so that a retry with the tenant finds its reply.
    /// </param>
    internal InboxKey ForTenant(string? tenant, bool isOfRequest) => tenant is null && isOfRequest
        ? this with { AlternateId = Tenancy.Tenant.Derive(tenant, MessageId) }
        : this with { MessageId = Tenancy.Tenant.Derive(tenant, MessageId), AlternateId = MessageId };

    /// <summary>Adds the JSON of the message, and its digest.</summary>
    internal InboxKey WithContent(Type type, ReadOnlyMemory<byte> json) =>
        this with { Digest = SHA256.HashData(json.Span), Content = (type, json) };
}
