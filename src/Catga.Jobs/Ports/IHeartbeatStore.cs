namespace Catga.Jobs;

/// <summary>Sends a worker's heartbeat with that of its process, on a connection that handlers never use.</summary>
/// <remarks>Disposing signals that the worker no longer needs the connection, until its next call.</remarks>
internal interface IHeartbeatStore : IAsyncDisposable
{
    /// <summary>How long a process may miss heartbeats; null if that setting does not apply to its runs.</summary>
    TimeSpan? Lease { get; }

    /// <summary>The claims of all workers, if a heartbeat read them in about the last second; else null.</summary>
    IReadOnlyList<RunClaim>? RecentClaims { get; }

    /// <summary>Whether a late heartbeat is waiting for a pooler's session, and is not disconnected.</summary>
    bool WaitsForPooler { get; }

    /// <summary>Opens the connection, if it is not open. A worker calls this before it takes runs.</summary>
    ValueTask PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Like <see cref="PrepareAsync"/>, but returns false instead of opening the connection.</summary>
    bool TryPrepare();

    /// <summary>Writes a worker's heartbeat, and returns the claims of all workers.</summary>
    Task<IReadOnlyList<RunClaim>> BeatAsync(string worker, string? progress, CancellationToken cancellationToken);

    /// <summary>Releases the connection, unless a worker has requested it since the last call.</summary>
    ValueTask RestAsync();
}
