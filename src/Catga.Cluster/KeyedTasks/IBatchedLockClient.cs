using Catga.Cluster.Locks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>The locks of keyed tasks and claims. Test clusters use an implementation without expiry.</summary>
internal interface IBatchedLockClient
{
    /// <summary>Completes when another node has released locks. Get it before you read the holders.</summary>
    Task NextRelease { get; }

    /// <summary>Asks the leader which node holds what.</summary>
    Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Asks the leader which node holds one lock.</summary>
    Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken);

    /// <summary>Asks the leader which nodes hold many locks. The results have the same order.</summary>
    Task<CatgaResult<KeyHolder>[]> FindAllAsync(FindHolder[] queries, CancellationToken cancellationToken) =>
        Task.WhenAll(queries.Select(query => FindAsync(query, cancellationToken)));

    /// <summary>Asks the leader which nodes have claimed which keys.</summary>
    Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken);

    /// <summary>Takes the locks that are free, without waiting for the others.</summary>
    /// <returns>The lock for each name, in the same order; null where it was not granted.</returns>
    Task<LockLease?[]> TryTakeAsync(IReadOnlyList<string> resources, CancellationToken cancellationToken);

    /// <summary>Releases locks, and tells the other nodes. If that fails, their time to live ends them.</summary>
    Task ReleaseAsync(IReadOnlyList<LockLease> locks, CancellationToken cancellationToken);

    /// <summary>Tells the nodes that have keyed tasks to read the holders now.</summary>
    Task NotifyAsync(CancellationToken cancellationToken);
}

/// <summary>Tells a node that keys have become free, so that it need not wait for its next poll.</summary>
[MessageName("catga.keys.released.v1")]
internal sealed record KeysReleased : ICommand;
