using Catga.Background;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;

namespace Catga.Cluster.Owners;

/// <summary>Takes, finds and releases the locks of claims, with one request for all that wait at once.</summary>
/// <remarks>
/// Only one request of each kind is sent at a time. Thousands of single requests would fill the queue to the leader and
/// its concurrency limit, and the renewals of existing claims would have to wait behind them.
/// </remarks>
internal sealed class ClaimLockBatcher(IBatchedLockClient locks, TimeSpan timeToLive, TimeProvider clock)
{
    // If no response arrives, the call releases the locks again, which a cancellation would prevent.
    private readonly CallBatcher<string, LockLease?> _takes = new(
        KeyedTaskCoordinator.MaxLocksPerAcquire, slots: 1, (all, _) => locks.TryTakeAsync(all, CancellationToken.None));

    private readonly CallBatcher<FindHolder, CatgaResult<KeyHolder>> _finds =
        new(KeyedTaskCoordinator.MaxLocksPerAcquire, slots: 1, locks.FindAllAsync);

    private readonly CallBatcher<LockLease, Unit> _releases = new(int.MaxValue, slots: 1, async (all, _) =>
    {
        using TimeLimit limit = new(timeToLive, clock, CancellationToken.None);
        await locks.ReleaseAsync(all, limit.Token).ConfigureAwait(false);
        return new Unit[all.Length];
    });

    /// <summary>Takes a lock if it is free. A cancellation has no effect once the leader is asked.</summary>
    /// <returns>The lock; null if it was not granted.</returns>
    public async Task<LockLease?> TryTakeAsync(string resource, CancellationToken cancellationToken)
    {
        try
        {
            return await _takes.AddAsync(resource, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Asks the leader which node holds a lock, and tells it that this node wants the lock.</summary>
    /// <remarks>As with <see cref="IBatchedLockClient.FindAsync"/>, a cancellation is returned as an error.</remarks>
    public async Task<CatgaResult<KeyHolder>> FindWantedAsync(string resource, CancellationToken cancellationToken)
    {
        try
        {
            return await _finds.AddAsync(new(resource, IsWanted: true), cancellationToken).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException canceled)
        {
            return CatgaError.Unavailable(canceled.Message);
        }
    }

    /// <summary>Releases a lock. If that fails, its time to live ends it.</summary>
    public async Task ReleaseAsync(LockLease held) =>
        await ((Task)_releases.AddAsync(held, CancellationToken.None))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
