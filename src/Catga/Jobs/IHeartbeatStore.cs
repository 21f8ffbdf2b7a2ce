namespace Catga.Jobs;

/// <summary>Stores heartbeats through a connection of its own, because handlers can take all others.</summary>
/// <remarks>Disposing closes the connection, and the next call opens another one.</remarks>
internal interface IHeartbeatStore : IAsyncDisposable
{
    /// <summary>Opens the connection, if it is not open. A worker calls this before it takes runs.</summary>
    ValueTask PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Changes the mark of a worker, and returns the runs of all workers.</summary>
    Task<IReadOnlyList<RunClaim>> BeatAsync(string worker, string? progress, CancellationToken cancellationToken);

    /// <summary>Closes the connection, unless a worker has asked for it since the last call.</summary>
    ValueTask RestAsync();
}
