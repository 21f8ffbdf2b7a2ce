namespace Catga.Cluster.Database;

/// <summary>Options for the engine that uses the application's database for leader election.</summary>
public sealed class DatabaseEngineOptions
{
    /// <summary>How long the leader can be unresponsive before another node takes over.</summary>
    /// <value>
    /// 3 seconds to 5 minutes. Default: 10 s. A leader that cannot reach the database stops leading after three
    /// quarters of this time.
    /// </value>
    public TimeSpan Lease { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether another node takes over before the lease expires if the leader's process has exited. The other nodes
    /// detect this when the leader's database session is gone and its address refuses connections.
    /// </summary>
    /// <value>
    /// Default: true. Supported on PostgreSQL and MariaDB. If a firewall causes both symptoms, the former leader may
    /// briefly assume that it still leads, but the database rejects its commits.
    /// </value>
    public bool QuickTakeover { get; set; } = true;
}
