namespace Catga.Jobs.Queues;

/// <summary>The slot that a queue's loop offers between two of its requests to the store.</summary>
/// <param name="signal">Wakes the loop.</param>
/// <param name="createRequest">Returns null if the worker would not claim the run now.</param>
/// <param name="cancellationToken">Canceled when the loop ends.</param>
internal sealed class FreeSlot(
    JobSignal signal, Func<JobRun, NewRunClaimRequest?> createRequest, CancellationToken cancellationToken) : IFreeSlot
{
    private readonly TaskCompletionSource<JobRun?> _storedRun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isGone;

    /// <summary>The run as it is stored, if a caller has used the slot; null if that caller does not know.</summary>
    internal Task<JobRun?> StoredRun => _storedRun.Task;

    public async Task<JobRun?> TryUseAsync(JobRun run, Func<NewRunClaimRequest, Task<JobRun?>> add)
    {
        if (cancellationToken.IsCancellationRequested || createRequest(run) is not { } request || !TryWithdraw())
            return null;

        JobRun? stored = null;
        try
        {
            return stored = await add(request).ConfigureAwait(false);
        }
        finally
        {
            _storedRun.SetResult(stored);
            signal.Changed.Fire();
        }
    }

    /// <summary>Ends the offer. Returns false if a caller has taken the slot.</summary>
    internal bool TryWithdraw()
    {
        if (Interlocked.Exchange(ref _isGone, value: true))
            return false;

        signal.FreeSlot = null;
        return true;
    }
}
