namespace Catga.Cluster;

/// <summary>Settings of the tasks that run once for each key, from the section <c>Cluster:Tasks</c>.</summary>
public sealed class KeyedTaskOptions
{
    /// <summary>How many keys of one task run. Further ones are refused, and those that already run go on.</summary>
    /// <value>1 to 50,000, and the same on all nodes. Default: 10,000.</value>
    public int MaxKeys { get; set; } = 10_000;

    /// <summary>How often each node asks an <see cref="IKeySource"/> for the keys.</summary>
    /// <value>1 s to 1 day. Default: 5 s.</value>
    public TimeSpan RefreshInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The backoff before a task starts again after its first failure. It doubles up to 30 times this.
    /// </summary>
    /// <value>1 ms to 1 day. Default: 1 s.</value>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);
}
