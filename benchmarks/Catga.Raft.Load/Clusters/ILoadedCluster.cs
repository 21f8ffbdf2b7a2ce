using Catga.Raft.Load.Http;

namespace Catga.Raft.Load.Clusters;

/// <summary>Three members on this machine, each of which writes to disk before it responds.</summary>
internal interface ILoadedCluster : IAsyncDisposable
{
    /// <summary>The last known leader, which receives the writes.</summary>
    Uri Leader { get; }

    /// <summary>Waits until there is a leader.</summary>
    Task FindLeaderAsync(CancellationToken cancellationToken);

    /// <summary>Creates a client that writes the given number of bytes to the leader.</summary>
    Task<IWriter> ConnectAsync(int bytes, CancellationToken cancellationToken);

    /// <summary>How often the leader's log has been flushed by now.</summary>
    Task<double> CountSyncsAsync(CancellationToken cancellationToken);
}
