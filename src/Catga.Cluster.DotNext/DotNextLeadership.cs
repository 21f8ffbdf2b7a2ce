using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.DotNext;

/// <summary>One election that this node has won, and how recently a majority has confirmed it.</summary>
/// <remarks>
/// DotNext sends its heartbeats on the thread pool, so they are often late on a busy machine. Running work therefore
/// ends only when DotNext itself steps down. The database fences the commits of a leader that was replaced meanwhile.
/// </remarks>
/// <param name="term">The term of the election.</param>
/// <param name="leaseTime">How long after a request to the majority no other node can be elected.</param>
/// <param name="elected">Canceled by DotNext when this node steps down.</param>
[SuppressMessage("Design", "CA1001", Justification = "Work uses the token after the leadership has ended.")]
internal sealed class DotNextLeadership(long term, TimeSpan leaseTime, CancellationToken elected)
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _lost = new();
    private long? _askedAt;

    public static TimeProvider Clock => BootClock.Best;

    /// <summary>The leadership, from its first confirmation until it ends; otherwise, null.</summary>
    public EngineLeadership? Elected
    {
        get
        {
            lock (_lock)
            {
                return _askedAt is null || elected.IsCancellationRequested || _lost.IsCancellationRequested
                    ? null
                    : new(term, _lost.Token);
            }
        }
    }

    /// <summary>Whether the lease is still valid, which rules out another leader. Reads the clock.</summary>
    public bool IsConfirmed
    {
        get
        {
            lock (_lock)
                return _askedAt is { } askedAt && Clock.GetElapsedTime(askedAt) < leaseTime;
        }
    }

    /// <summary>Records a confirmation, and returns whether the former one had expired.</summary>
    /// <param name="askedAt">The timestamp of <see cref="Clock"/> before the majority was asked.</param>
    public bool Confirm(long askedAt)
    {
        lock (_lock)
        {
            bool hadExpired = !IsConfirmed;
            _askedAt = long.Max(_askedAt ?? askedAt, askedAt);
            return hadExpired;
        }
    }

    /// <summary>Cancels the work of the leader.</summary>
    public Task EndAsync() => _lost.CancelAsync();
}
