using Catga.Background;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Permits the task of one key to run while the key is not paused. Thread-safe.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Design", "CA1001", Justification = "The source has no timer, so there is nothing to release.")]
internal sealed class KeyPauseGate
{
    private readonly Lock _lock = new();
    private readonly ChangeSignal _changed = new();
    private CancellationTokenSource? _runCancellation = new();
    private bool _isPermitOut;

    public bool IsPaused => Volatile.Read(ref _runCancellation) is null;

    /// <summary>Cancels the current permit, and gives out no further one.</summary>
    /// <returns>A task that completes when the callbacks of the permit have run.</returns>
    public Task PauseAsync()
    {
        lock (_lock)
            return Interlocked.Exchange(ref _runCancellation, null)?.CancelAsync() ?? Task.CompletedTask;
    }

    public void Resume()
    {
        lock (_lock)
            _runCancellation ??= new();
        _changed.Fire();
    }

    /// <summary>Waits until the task has returned its permit.</summary>
    public async Task WhenIdleAsync(CancellationToken cancellationToken)
    {
        for (Task changed = _changed.Next; Volatile.Read(ref _isPermitOut); changed = _changed.Next)
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IExclusiveWorkPermit?> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed = _changed.Next;
            lock (_lock)
            {
                if (_runCancellation is { } running)
                {
                    _isPermitOut = true;
                    return new Permit(this, running.Token);
                }
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private sealed class Permit(KeyPauseGate pause, CancellationToken ending) : IExclusiveWorkPermit
    {
        public CancellationToken Ending => ending;

        public ValueTask DisposeAsync()
        {
            Volatile.Write(ref pause._isPermitOut, false);
            pause._changed.Fire();
            return default;
        }
    }
}
