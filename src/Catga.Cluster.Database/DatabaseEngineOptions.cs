namespace Catga.Cluster.Database;

/// <summary>Options of the engine that elects the leader in the application's database.</summary>
public sealed class DatabaseEngineOptions
{
    /// <summary>How long the leader can be silent before another node takes over.</summary>
    /// <value>
    /// 3 seconds to 5 minutes. Default: 10 s. A leader that cannot reach the database stops leading after three
    /// quarters of this time.
    /// </value>
    public TimeSpan Lease { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether another node takes over before the lease ends when the process of the leader is gone. The others learn
    /// of that when the leader's session in the database is gone, and its address refuses connections.
    /// </summary>
    /// <value>
    /// Default: false, or true with <c>UseDatabase</c>. It works on PostgreSQL and MariaDB. If a firewall causes both
    /// signs, the former leader can believe for a moment that it still leads, and the database refuses its commits.
    /// </value>
    public bool QuickTakeover { get; set; }
}
