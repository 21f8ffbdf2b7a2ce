namespace Catga.Cluster;

/// <summary>Counts running work, such as that of a leader, so that a hand-over or a shutdown can wait for it.</summary>
internal sealed class InFlightWorkTracker
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending;
    private readonly CancellationToken _lost;
    private TaskCompletionSource? _idle;
    private int _running;

    public InFlightWorkTracker(CancellationToken cancellationToken)
    {
        _lost = cancellationToken;
        _ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Ending = _ending.Token;
    }

    public CancellationToken Ending { get; }

    public IDisposable Enter()
    {
        lock (_lock)
            _running++;
        return new Registration(this);
    }

    /// <summary>Adds work, unless a hand-over has begun or the role has ended.</summary>
    /// <returns>An object to dispose when the work is done; null if the work is rejected.</returns>
    public IDisposable? TryEnter()
    {
        // The linked token is cancelled a moment after the first one, so check both.
        lock (_lock)
            return _lost.IsCancellationRequested || Ending.IsCancellationRequested ? null : Enter();
    }

    /// <summary>How long the hand-over waits for running work; zero unless one has begun.</summary>
    public TimeSpan TimeToFinish { get; set; }

    /// <summary>Tells background tasks to finish.</summary>
    public Task EndAsync() => _ending.CancelAsync();

    /// <summary>Completes when no work is running.</summary>
    public Task WhenIdleAsync()
    {
        lock (_lock)
        {
            if (_running == 0)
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
            if (--_running == 0)
                (idle, _idle) = (_idle, null);
        }

        idle?.SetResult();
    }

    private sealed class Registration(InFlightWorkTracker work) : IDisposable
    {
        private int _left;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _left, 1) == 0)
                work.Leave();
        }
    }
}
