namespace Catga.Jobs;

/// <summary>Lets the heartbeat of the process carry that of its worker, on a connection that no handler gets.</summary>
/// <remarks>Disposing says that the worker needs the connection no longer, until its next call.</remarks>
internal interface IHeartbeatStore : IAsyncDisposable
{
    /// <summary>How long a process may be silent; null if that setting does not apply to its runs.</summary>
    TimeSpan? Lease { get; }

    /// <summary>The runs of all workers, if a beat has read them about a second ago or later; otherwise null.</summary>
    IReadOnlyList<RunClaim>? RecentClaims { get; }

    /// <summary>Whether a beat that is late waits for a session of a pooler, and is not cut off.</summary>
    bool WaitsForPooler { get; }

    /// <summary>Opens the connection, if it is not open. A worker calls this before it takes runs.</summary>
    ValueTask PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Changes the mark of a worker, and returns the runs of all workers.</summary>
    Task<IReadOnlyList<RunClaim>> BeatAsync(string worker, string? progress, CancellationToken cancellationToken);

    /// <summary>Gives the connection up, unless a worker has asked for it since the last call.</summary>
    ValueTask RestAsync();
}
