using Catga.Dispatch;

namespace Catga.Cluster;

/// <summary>Provides distributed locks, each of which has at most one holder in the cluster.</summary>
[RequiresRegistration(typeof(IClusterLocks), RequiresRegistrationAttribute.Cluster)]
public interface IClusterLocks
{
    /// <summary>Tries to acquire a lock. Waiting callers acquire it in the order in which they requested it.</summary>
    /// <param name="resource">The resource to lock. Any name is allowed, and names are compared ordinally.</param>
    /// <param name="timeout">
    /// How long to wait for a lock that is already held: zero to try once, or <see cref="Timeout.InfiniteTimeSpan"/>.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The lock, which the caller must dispose; null if it did not become available in time. If no leader could grant
    /// the lock, the result is also null and Catga logs the reason.
    /// </returns>
    ValueTask<DistributedLock?> TryAcquireAsync(
        string resource, TimeSpan timeout, CancellationToken cancellationToken = default);
}
