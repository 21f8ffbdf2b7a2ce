using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Catga.Jobs.Running;

/// <summary>The runs that this process has taken, until their ends are stored.</summary>
internal sealed class ActiveRuns
{
    private readonly ConcurrentDictionary<ActiveRun, bool> _all = new();
    private readonly ChangeSignal _removed = new();
    private int _hasUsedQueue;
    private volatile bool _isStopping;

    /// <summary>Names this start of the process in the store.</summary>
    internal string Worker { get; } = Guid.NewGuid().ToString("N");

    /// <summary>Whether the process stops, and takes no more runs.</summary>
    internal bool IsStopping => _isStopping;

    internal ICollection<ActiveRun> All => _all.Keys;

    internal void Add(ActiveRun active)
    {
        _all[active] = true;
        if (active.Run.Queue is not null)
            Volatile.Write(ref _hasUsedQueue, 1);
    }

    internal void Remove(ActiveRun active)
    {
        _all.TryRemove(active, out _);
        if (_isStopping)
            _removed.Fire();
    }

    /// <summary>Returns whether a run of a queue has begun since the last call.</summary>
    internal bool TakeHasUsedQueue() => Interlocked.Exchange(ref _hasUsedQueue, 0) == 1;

    internal void Cancel(Func<JobRun, bool> isMeant)
    {
        foreach (ActiveRun active in All.Where(active => isMeant(active.Run)))
            active.Cancel();
    }

    /// <summary>Takes no more runs, and completes when the ends of the others are stored.</summary>
    internal async Task DrainAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        for (Task removed = _removed.Next; !_all.IsEmpty; removed = _removed.Next)
            await removed.WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>One attempt of a run in this process.</summary>
/// <param name="run">The run, as it was stored when the attempt began.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer.")]
internal sealed class ActiveRun(JobRun run)
{
    private readonly CancellationTokenSource _cancelled = new();

    internal JobRun Run => run;

    internal CancellationToken Cancelled => _cancelled.Token;

    internal RunProgress? Progress { get; set; }

    /// <summary>
    /// Whether the transaction of the handler has changed the run, so that it looks lost to a heartbeat.
    /// </summary>
    internal bool IsCommitting { get; set; }

    // The callbacks of a handler must not run on the thread of the heartbeat.
    internal void Cancel() => _ = _cancelled.CancelAsync();
}
