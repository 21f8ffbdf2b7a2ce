namespace Catga.Cluster.Locks;

/// <summary>Options for cluster locks. They must be the same on all nodes.</summary>
public sealed class LockOptions
{
    /// <summary>
    /// How long a lock remains held after its holder stops renewing it, for example after a crash. A new leader also
    /// waits this long before it grants its first lock, so that existing holders can reclaim their locks.
    /// </summary>
    /// <value>At least 1 s. Default: 5 s.</value>
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a holder relies on its lock after it asked for it. This is less than the time to live, because the
    /// clock of the leader may run up to a tenth faster than the holder's.
    /// </summary>
    internal TimeSpan TimeToRely => TimeToLive / 1.1;

    /// <summary>How often a node renews its locks. The rest of their time allows for an election.</summary>
    internal TimeSpan RenewalInterval => TimeToRely / 6;
}
