namespace Catga.Cluster.Leases;

/// <summary>The timings of a lease, and the rules that decide which node may take it.</summary>
/// <param name="self">This node.</param>
/// <param name="duration">How long a holder can be silent before others take over.</param>
internal sealed class LeaseAcquisitionPolicy(NodeDescription self, TimeSpan duration)
{
    private const int PollsPerLease = 8;

    // Together with an idle outbox, this interval causes less than one statement per second.
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromSeconds(1.25);
    private static readonly TimeSpan MaxCommitIdleTime = TimeSpan.FromSeconds(5);

    public NodeDescription Self => self;

    public TimeSpan Duration => duration;

    /// <summary>The interval between iterations of the election loop.</summary>
    public TimeSpan PollInterval => self.SessionLock is null ? SlowPollInterval : QuickTakeover.PollInterval;

    /// <summary>The interval between iterations on a node without <see cref="QuickTakeover"/>.</summary>
    public TimeSpan SlowPollInterval =>
        TimeSpan.FromTicks(long.Min((duration / PollsPerLease).Ticks, MaxPollInterval.Ticks));

    /// <summary>How long the other nodes may need to see that the leader's lease is free, and to take it.</summary>
    public TimeSpan TimeForSuccessor => SlowPollInterval * 3;

    /// <summary>The maximum backoff between failed iterations.</summary>
    public TimeSpan MaxBackoff => PollInterval * PollsPerLease;

    /// <summary>How long this node can be idle in a transaction that locks the leader's fence.</summary>
    public TimeSpan MaxIdleTime => duration < MaxCommitIdleTime ? duration : MaxCommitIdleTime;

    /// <summary>How often the leader renews its lease, and how long it waits for the store to respond.</summary>
    public TimeSpan Renewal => RenewalOf(duration);

    /// <summary>How often a node renews its own lease to show that it is running.</summary>
    public TimeSpan HeartbeatInterval => duration / 2;

    /// <summary>How long a leader leads after it has sent a renewal.</summary>
    /// <remarks>The last quarter of the lease allows for clocks that run at different speeds.</remarks>
    public TimeSpan Leadership => duration * 0.75;

    /// <summary>Returns the <see cref="Renewal"/> of a lease with this duration.</summary>
    public static TimeSpan RenewalOf(TimeSpan duration) => duration / 5;

    /// <summary>Whether this node may take a lease now.</summary>
    /// <param name="tracker">Knows how long the lease has not changed.</param>
    /// <param name="record">The lease; null when it does not exist.</param>
    /// <param name="ownsAddress">Whether only this process can listen on the address of this node.</param>
    public bool MayTake(LeaseTracker tracker, LeaseRecord? record, bool ownsAddress) =>
        record is null
        || tracker.HasExpired(record)
        || (record.IsHeld
            ? ownsAddress && IsFormerProcess(record)
            : record.Node is null || record.Node.NodeId == self.NodeId);

    /// <summary>Creates the record with which this node takes a lease.</summary>
    public LeaseRecord Take(string name, string holder, long version) => new()
    {
        Name = name,
        Version = version,
        Epoch = version,
        Holder = holder,
        Milliseconds = (long)duration.TotalMilliseconds,
        Node = self,
    };

    // Two processes cannot listen on the same address of a network stack, so the other one has exited.
    private bool IsFormerProcess(LeaseRecord record) =>
        record.Node is { } node && node.Machine == self.Machine && node.Endpoint == self.Endpoint
        && (node.Network is null || node.Network == self.Network);
}
