using System.Text.Json.Serialization;

namespace Catga.Cluster.Locks;

/// <summary>Asks the leader to grant, renew or release a lock.</summary>
/// <remarks>A renewal is sent only as a part of <see cref="LockBatch"/> or <see cref="RenewLocks"/>.</remarks>
/// <param name="Action">What the leader shall do.</param>
/// <param name="Resource">The name of the lock.</param>
/// <param name="Holder">Identifies one attempt to acquire the lock, and then the granted lock.</param>
/// <param name="Wait">How long the leader may wait for the lock before it responds.</param>
/// <param name="Node">The name of the node that asks; null if it releases the lock.</param>
/// <param name="Behind">How many callers on that node wait behind this one.</param>
/// <param name="Token">
/// In a renewal, the fencing token with which the holder reclaims its lock from a new leader; otherwise zero.
/// </param>
[MessageName("catga.lock.v1")]
internal sealed record LockRequest(
    LockAction Action,
    string Resource,
    Guid Holder,
    TimeSpan Wait = default,
    string? Node = null,
    int Behind = 0,
    long Token = 0)
    : ICommand<LockReply>;

internal enum LockAction
{
    /// <summary>Grants the lock, or queues the caller. Repeating the request only renews its entry.</summary>
    Acquire,

    /// <summary>Lets the holder keep the lock for another time to live.</summary>
    Renew,

    /// <summary>Releases the lock, or leaves its queue.</summary>
    Release,
}

/// <summary>The leader's response to <c>LockRequest</c>.</summary>
/// <param name="IsHeld">Whether the caller holds the lock now.</param>
/// <param name="Token">The fencing token of a lock that was granted.</param>
/// <param name="IsInGracePeriod">Whether the leader is new, and grants no locks yet.</param>
internal sealed record LockReply(bool IsHeld, long Token = 0, bool IsInGracePeriod = false);

[JsonSerializable(typeof(LockRequest))]
[JsonSerializable(typeof(LockReply))]
[JsonSerializable(typeof(LockBatch))]
[JsonSerializable(typeof(LockBatchReply))]
[JsonSerializable(typeof(ListHolders))]
[JsonSerializable(typeof(HolderList))]
[JsonSerializable(typeof(FindHolder))]
[JsonSerializable(typeof(KeyHolder))]
[JsonSerializable(typeof(FindHolders))]
[JsonSerializable(typeof(KeyHolder[]))]
[JsonSerializable(typeof(ListClaims))]
[JsonSerializable(typeof(ClaimsOfNode[]))]
[JsonSerializable(typeof(RenewLocks))]
[JsonSerializable(typeof(CollectRenewals))]
internal sealed partial class LockJson : JsonSerializerContext;
