namespace Catga.Cluster;

/// <summary>An acquired distributed lock. Dispose it to release the lock.</summary>
/// <remarks>
/// <para>
/// The lock renews itself until it is released. It expires earlier on this node than on the leader, so
/// <see cref="IsValid"/> becomes false before another caller can acquire the lock.
/// </para>
/// <para>
/// A lock that a handler acquires also protects that handler's transaction. Any other resource should compare the
/// <see cref="FencingToken"/>, because a process can pause between a check and a write.
/// </para>
/// </remarks>
public sealed class DistributedLock : IAsyncDisposable
{
    private Func<ValueTask>? _release;

    internal DistributedLock(LockLease lease, Func<ValueTask> release) => (Lease, _release) = (lease, release);

    /// <summary>The name of the lock.</summary>
    public string Resource => Lease.Resource;

    /// <summary>A number that is greater than that of every earlier holder, even after a leader change.</summary>
    public FencingToken FencingToken => Lease.FencingToken;

    /// <summary>
    /// Canceled when the lock is lost before it is released. This does not depend on the thread pool.
    /// </summary>
    public CancellationToken Lost => Lease.Lost;

    /// <summary>Whether the lock is currently held. Each read checks the clock instead of relying on a timer.</summary>
    public bool IsValid => Volatile.Read(ref _release) is not null && Lease.IsValid;

    internal LockLease Lease { get; }

    /// <summary>
    /// Tries to acquire a lock that only the leader can get. It is lost when leadership ends, unless this node hands
    /// leadership over because it shuts down.
    /// </summary>
    /// <remarks>
    /// To acquire a lock on any node, use <see cref="IClusterCoordinator.Locks"/>. Both kinds exclude each other.
    /// </remarks>
    /// <param name="coordinator">The cluster.</param>
    /// <param name="resource">The resource to lock. Any name is allowed, and names are compared ordinally.</param>
    /// <param name="timeout">
    /// How long to wait for a lock that is already held: zero to try once, or <see cref="Timeout.InfiniteTimeSpan"/>.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The lock, which the caller must dispose; null if it did not become available in time, or if this node is not
    /// the leader. A follower does not wait, but a node without a leader waits for the election.
    /// </returns>
    public static async ValueTask<DistributedLock?> TryAcquireAsync(
        IClusterCoordinator coordinator,
        string resource,
        TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        ArgumentException.ThrowIfNullOrEmpty(resource);
        cancellationToken.ThrowIfCancellationRequested();

        // Only the substitute of a mocking library has no status.
        if (coordinator.Status is not { } status)
        {
            return await SubstituteCluster.Of(coordinator).TryAcquireAsync(resource, timeout, cancellationToken)
                .ConfigureAwait(false);
        }

        if (status is { LeadershipTerm: null, LeaderEndpoint: not null })
        {
            (coordinator.Locks as IReportsLeaderLocks)?.ReportCallOnFollower(resource);
            return null;
        }

        CancellationToken lost = status.OngoingTerm?.Lost ?? CancellationToken.None;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lost);
        DistributedLock? held;
        try
        {
            held = await coordinator.Locks.TryAcquireAsync(resource, timeout, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        if (held is null)
            return null;
        if ((status.OngoingTerm ?? coordinator.Status.OngoingTerm) is { Lost.IsCancellationRequested: false } term)
        {
            held.Lease.EndWith(term);
            return held;
        }

        await held.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>
    /// Releases the lock. If a handler has acquired it in a transaction, other callers get it only when that
    /// transaction has ended. Disposing the lock again, or after it was lost, does nothing.
    /// </summary>
    /// <returns>A task that completes when the lock is released, or belongs to the transaction.</returns>
    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _release, null)?.Invoke() ?? default;
}

/// <summary>Explains why a follower does not get the lock of <see cref="DistributedLock.TryAcquireAsync"/>.</summary>
internal interface IReportsLeaderLocks
{
    void ReportCallOnFollower(string resource);
}
