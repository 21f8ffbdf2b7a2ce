using Catga.Dispatch;

namespace Catga.Cluster;

/// <summary>Locks that at most one holder in the cluster has.</summary>
[NeedsCall(typeof(IClusterLocks), NeedsCallAttribute.Cluster)]
public interface IClusterLocks
{
    /// <summary>Tries to get a lock. Callers that wait get it in the order in which they asked.</summary>
    /// <param name="resource">What is locked: any name, compared ordinally.</param>
    /// <param name="timeout">How long to wait while the lock is taken; zero to try once.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>
    /// The lock, to be disposed; null when it did not become free in time. If no leader could grant it, the result is
    /// null too, and the log says why.
    /// </returns>
    ValueTask<DistributedLock?> TryAcquireAsync(
        string resource, TimeSpan timeout, CancellationToken cancellationToken = default);
}
