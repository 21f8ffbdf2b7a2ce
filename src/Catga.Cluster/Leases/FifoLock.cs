namespace Catga.Cluster.Leases;

/// <summary>An asynchronous lock that callers acquire in first-in, first-out order.</summary>
/// <remarks>
/// The next caller continues on the thread that releases the lock. A semaphore would wake it through the thread pool,
/// and a renewal would wait behind it.
/// </remarks>
internal sealed class FifoLock
{
    private Task _lastTurn = Task.CompletedTask;

    /// <summary>Acquires the lock. The caller releases it by completing the returned source.</summary>
    public async Task<TaskCompletionSource> EnterAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        TaskCompletionSource handle = new();
        Task before = Interlocked.Exchange(ref _lastTurn, handle.Task);
        try
        {
            await before.WaitAsync(cancellationToken).ConfigureAwait(false);
            return handle;
        }
        catch (OperationCanceledException)
        {
            _ = PassAsync(before, handle);
            throw;
        }
    }

    private static Task PassAsync(Task before, TaskCompletionSource handle) => before.ContinueWith(
        _ => handle.SetResult(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}
