namespace Catga.Cluster;

/// <summary>Options for keyed tasks, from the <c>Cluster:Tasks</c> section.</summary>
public sealed class KeyedTaskOptions
{
    /// <summary>
    /// The maximum number of keys per task, and of claims per node. Additional keys are rejected, and running keys are
    /// not affected.
    /// </summary>
    /// <value>1 to 50,000, and the same on all nodes. Default: 10,000.</value>
    public int MaxKeys { get; set; } = 10_000;

    /// <summary>
    /// How many claims a drained node ends per second, so that their devices reconnect to other nodes. If this is set,
    /// a drained node also refuses new claims.
    /// </summary>
    /// <value>0 to 50,000. Default: 0, so a drain does not affect claims.</value>
    public int ClaimDrainRate { get; set; }

    /// <summary>How often each node asks an <see cref="IKeySource"/> for the keys.</summary>
    /// <value>1 s to 1 day. Default: 5 s.</value>
    public TimeSpan RefreshInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The backoff before a task restarts after its first failure. It doubles with each failure, up to 30 times this
    /// value.
    /// </summary>
    /// <value>1 ms to 1 day. Default: 1 s.</value>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether a command for a paused key fails immediately with <c>catga.no_owner</c>.</summary>
    /// <value>
    /// Default: false, so the command waits up to <c>Cluster:Forwarding:Timeout</c> for the key to be resumed.
    /// </value>
    public bool RejectsCommandsWhilePaused { get; set; }
}
