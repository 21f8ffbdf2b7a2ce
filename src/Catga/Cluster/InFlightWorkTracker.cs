namespace Catga.Cluster;

/// <summary>Counts running work, such as that of a leader, so that a hand-over or a shutdown can wait for it.</summary>
internal sealed class InFlightWorkTracker
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _endingSource;
    private readonly CancellationToken _lostToken;
    private TaskCompletionSource? _idle;
    private int _runningCount;

    public InFlightWorkTracker(CancellationToken cancellationToken)
    {
        _lostToken = cancellationToken;
        _endingSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Ending = _endingSource.Token;
    }

    public CancellationToken Ending { get; }

    public IDisposable Enter()
    {
        lock (_lock)
            _runningCount++;
        return new Registration(this);
    }

    /// <summary>Adds work, unless a hand-over has begun or the role has ended.</summary>
    /// <returns>An object to dispose when the work is done; null if the work is rejected.</returns>
    public IDisposable? TryEnter()
    {
        // The linked token is cancelled a moment after the first one, so check both.
        lock (_lock)
            return _lostToken.IsCancellationRequested || Ending.IsCancellationRequested ? null : Enter();
    }

    /// <summary>Tells background tasks to finish.</summary>
    public Task EndAsync() => _endingSource.CancelAsync();

    /// <summary>Completes when no work is running.</summary>
    public Task WhenIdleAsync()
    {
        lock (_lock)
        {
            if (_runningCount == 0)
                return Task.CompletedTask;
            _idle ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _idle.Task;
        }
    }

    private void Leave()
    {
        TaskCompletionSource? idle = null;
        lock (_lock)
        {
            if (--_runningCount == 0)
            {
                idle = _idle;
                _idle = null;
            }
        }

        idle?.SetResult();
    }

    private sealed class Registration(InFlightWorkTracker work) : IDisposable
    {
        private int _hasLeft;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _hasLeft, 1) == 0)
                work.Leave();
        }
    }
}
