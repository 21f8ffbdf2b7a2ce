using System.Collections.Concurrent;

namespace Catga.Cluster;

/// <summary>A period in which this node leads. When it has ended, the node can only begin a new one.</summary>
/// <remarks>
/// <see cref="Lost"/> stops the work of the leader, but a process can be paused just before it writes. Storage that
/// must refuse a former leader should therefore compare the <see cref="FencingToken"/> in the transaction that writes.
/// </remarks>
public sealed class LeadershipTerm
{
    /// <summary>Creates a leadership, for tests.</summary>
    /// <param name="term">The term in which the node leads.</param>
    /// <param name="cancellationToken">Cancelled when the leadership ends.</param>
    public LeadershipTerm(long term, CancellationToken cancellationToken)
    {
        Term = term;
        Lost = cancellationToken;
        Work = new LeadershipWork(cancellationToken);
    }

    /// <summary>The term in which this node leads. Each term has at most one leader.</summary>
    public long Term { get; }

    /// <summary>
    /// A number with which other systems can refuse a former leader. Later leaders have greater ones.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The engine of this cluster has no fencing tokens. The message gives the reason.
    /// </exception>
    public FencingToken FencingToken =>
        FencingRefusal is null ? new(Term) : throw new InvalidOperationException(FencingRefusal);

    /// <summary>
    /// Cancelled when this node stops leading, also if no other node leads yet. If the node leads again in the same
    /// term within a few milliseconds, no other node has led, and the leadership goes on.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>
    /// Cancelled when this node is about to hand leadership over, and at the latest with <see cref="Lost"/>. Background
    /// tasks should then finish.
    /// </summary>
    public CancellationToken Ending => Work.Ending;

    /// <summary>The clock's timestamp when this node noticed that it leads.</summary>
    internal long BeganAt { get; init; }

    /// <summary>Tells whether this node still leads; null if <see cref="Lost"/> says all that is known.</summary>
    internal Func<LeadershipTerm, ValueTask<bool>>? Confirm { get; init; }

    /// <summary>Shows this leadership to the work of tasks; null in tests.</summary>
    internal LeadershipScope? Scope { get; init; }

    /// <summary>Why the term is no fencing token; null when it is one.</summary>
    internal string? FencingRefusal { get; init; }

    /// <summary>Why a store refuses the fencing token, although this node leads; null while none does.</summary>
    internal string? WriteRefusal { get; set; }

    /// <summary>The names of the singleton tasks that have returned unexpectedly, so that no node runs them.</summary>
    internal ConcurrentQueue<string> EndedTasks { get; } = new();

    /// <summary>The running work of the leader.</summary>
    internal LeadershipWork Work { get; }

    /// <summary>Delays handing leadership over while some work runs, up to a limit.</summary>
    /// <returns>Dispose it when the work is done.</returns>
    public IDisposable DelayHandOver() => Work.Enter();

    /// <summary>Whether this node still leads at a moment after the call began.</summary>
    internal ValueTask<bool> IsHeldAsync() => Confirm?.Invoke(this) ?? new(!Lost.IsCancellationRequested);

    /// <inheritdoc/>
    public override string ToString() => $"term {Term}{(Lost.IsCancellationRequested ? ", over" : "")}";
}

/// <summary>Counts the running work of the leader, so that handing leadership over can wait for it.</summary>
internal sealed class LeadershipWork
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending;
    private readonly CancellationToken _lost;
    private TaskCompletionSource? _idle;
    private int _running;

    public LeadershipWork(CancellationToken cancellationToken)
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
        return new Stay(this);
    }

    /// <summary>Adds work, unless leadership has ended or is about to be handed over.</summary>
    /// <returns>Dispose it when the work is done; null when the work is refused.</returns>
    public IDisposable? TryEnter()
    {
        // The linked token is cancelled a moment after the first one.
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

    private sealed class Stay(LeadershipWork work) : IDisposable
    {
        private int _left;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _left, 1) == 0)
                work.Leave();
        }
    }
}
