using Catga.Cluster.Forwarding;

namespace Catga.Cluster.Locks;

/// <summary>Asks the leader to acquire, renew or release many locks. The request never waits or queues.</summary>
/// <param name="Action">What the leader shall do.</param>
/// <param name="Node">The name of the node that asks.</param>
/// <param name="Locks">The locks.</param>
[MessageName("catga.locks.batch.v1")]
internal sealed record LockBatch(LockAction Action, string Node, BatchedLock[] Locks)
    : ICommand<LockBatchReply>, ICarriesMessage, IIdempotentRequest
{
    /// <summary>Returns the same request for one of the locks.</summary>
    public LockRequest RequestFor(BatchedLock one) =>
        new(Action, one.Resource, one.Holder, Node: Node, Token: one.Token);
}

/// <summary>One lock of a <see cref="LockBatch"/>. The values are those of a <see cref="LockRequest"/>.</summary>
internal sealed record BatchedLock(string Resource, Guid Holder, long Token = 0);

/// <summary>The leader's response to <c>LockBatch</c>.</summary>
/// <param name="Refused">The positions of the locks that were not granted, or not renewed.</param>
/// <param name="Token">The fencing token of all locks that were granted.</param>
internal sealed record LockBatchReply(int[] Refused, long Token = 0);

/// <summary>Asks the leader which nodes hold the locks of keyed tasks.</summary>
/// <param name="KnownDigest">The digest of the last response; null if there was none.</param>
[MessageName("catga.locks.holders.v1")]
internal sealed record ListHolders(long? KnownDigest) : IQuery<HolderList>, IIdempotentRequest;

/// <summary>The leader's response to <c>ListHolders</c>.</summary>
/// <param name="Digest">Changes with the content.</param>
/// <param name="IsInGracePeriod">Whether the leader is new, so that it grants nothing, and can miss some locks.</param>
/// <param name="ByNode">The names of the locks by their nodes; null if the digest is the known one.</param>
internal sealed record HolderList(long? Digest, bool IsInGracePeriod, LocksOfNode[]? ByNode)
{
    /// <summary>The names of the locks of keyed tasks begin with this.</summary>
    public const string Prefix = "catga.tasks/";

    public static bool IsKeyedTaskLock(string resource) => resource.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Creates the response from all locks of a leader.</summary>
    public static HolderList Of(IEnumerable<HeldLock> locks, bool isInGracePeriod, long? knownDigest)
    {
        HeldLock[] held = [.. locks.Where(each => IsKeyedTaskLock(each.Resource) && each.NodeId is not null)];
        long digest = held.Sum(each => (long)HashCode.Combine(each.Resource, each.NodeId));
        return new(digest, isInGracePeriod, digest == knownDigest ? null :
        [
            .. held.GroupBy(each => each.NodeId!, each => each.Resource, StringComparer.Ordinal)
                .Select(node => new LocksOfNode(node.Key, [.. node])),
        ]);
    }
}

/// <summary>One node's locks. Not a dictionary entry, because JSON options can change dictionary keys.</summary>
internal sealed record LocksOfNode(string Node, string[] Resources);
