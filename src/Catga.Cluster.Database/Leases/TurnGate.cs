namespace Catga.Cluster.Database.Leases;

/// <summary>Lets callers take turns in the order in which they came.</summary>
/// <remarks>
/// The next caller continues on the thread of the one that leaves. A semaphore would wake it through the thread pool,
/// and a renewal would wait behind it.
/// </remarks>
internal sealed class TurnGate
{
    private Task _last = Task.CompletedTask;

    /// <summary>Waits for the turn. The caller completes the result to leave.</summary>
    public async Task<TaskCompletionSource> EnterAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        TaskCompletionSource turn = new();
        Task before = Interlocked.Exchange(ref _last, turn.Task);
        try
        {
            await before.WaitAsync(cancellationToken).ConfigureAwait(false);
            return turn;
        }
        catch (OperationCanceledException)
        {
            _ = PassAsync(before, turn);
            throw;
        }
    }

    private static Task PassAsync(Task before, TaskCompletionSource turn) => before.ContinueWith(
        _ => turn.SetResult(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}
