using Catga.Cluster.KeyedTasks;

namespace Catga.Cluster.Owners;

/// <summary>Takes the locks of claims, with one request for all that wait at the same time.</summary>
/// <remarks>
/// The leader stores a fencing token for each request. When a thousand devices connect at once, single requests would
/// wait for each other until they time out, and so would their retries.
/// </remarks>
internal sealed class ClaimLockBatcher(IBatchedLockClient locks)
{
    private readonly Lock _lock = new();
    private readonly List<(string Resource, TaskCompletionSource<DistributedLock?> Granted)> _waiting = [];
    private bool _isTaking;

    /// <summary>Takes a lock if it is free.</summary>
    /// <returns>The lock; null if it was not granted.</returns>
    public Task<DistributedLock?> TryTakeAsync(string resource)
    {
        TaskCompletionSource<DistributedLock?> granted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isFirst;
        lock (_lock)
        {
            _waiting.Add((resource, granted));
            (isFirst, _isTaking) = (!_isTaking, true);
        }

        if (isFirst)
            _ = TakeAllAsync();
        return granted.Task;
    }

    private async Task TakeAllAsync()
    {
        while (NextBatch() is [_, ..] batch)
        {
            try
            {
                // If no response arrives, the call releases the locks again, which a cancellation would prevent.
                DistributedLock?[] taken = await locks
                    .TryTakeAsync([.. batch.Select(each => each.Resource)], CancellationToken.None)
                    .ConfigureAwait(false);
                for (int index = 0; index < batch.Count; index++)
                    batch[index].Granted.SetResult(taken[index]);
            }
            catch (Exception failure)
            {
                batch.ForEach(each => each.Granted.TrySetException(failure));
            }
        }
    }

    private List<(string Resource, TaskCompletionSource<DistributedLock?> Granted)> NextBatch()
    {
        lock (_lock)
        {
            var batch = _waiting.GetRange(0, int.Min(_waiting.Count, KeyedTaskCoordinator.MaxLocksPerAcquire));
            _waiting.RemoveRange(0, batch.Count);
            _isTaking = batch.Count > 0;
            return batch;
        }
    }
}
