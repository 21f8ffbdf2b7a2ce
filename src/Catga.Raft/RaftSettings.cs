namespace Catga.Raft;

/// <summary>The timeouts and limits of a node.</summary>
public sealed record RaftSettings
{
    /// <summary>How long a follower waits for a message from a leader before it starts an election.</summary>
    /// <value>
    /// At least three heartbeat intervals. Default: 150 ms. Each wait is a random time between one and two times this
    /// value. If heartbeats arrived late in the last 30 seconds, the node waits longer, up to five times this value.
    /// </value>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>How often a leader sends heartbeats.</summary>
    /// <value>Greater than zero. Default: 30 ms.</value>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(30);

    /// <summary>The seed for random timeouts.</summary>
    /// <value>It should differ between the nodes, so that elections rarely end without a winner. Default: 0.</value>
    public ulong Seed { get; init; }

    /// <summary>
    /// The maximum amount by which a node increases the term for an election, if the node started with an existing log
    /// and nothing has been committed since. The actual amount is random. The disk may be an older copy, in which case
    /// higher terms may already have had leaders.
    /// </summary>
    /// <value>At least 1. Default: 1.</value>
    public int MaxTermStepAfterStart { get; init; } = 1;

    /// <summary>True if the node votes but does not become the leader.</summary>
    /// <value>Default: false. At least one other voter must be able to lead.</value>
    public bool IsStandby { get; init; }

    /// <summary>
    /// True if the process is slow right after startup, for example because its code is being compiled. For 30 seconds,
    /// the node's promise not to vote for another node then lasts as long as it would on a busy machine.
    /// </summary>
    /// <value>Default: false.</value>
    public bool IsSlowAfterStart { get; init; }

    /// <summary>
    /// Whether the leader serves reads under its lease, without contacting a quorum (dissertation §6.4.1).
    /// </summary>
    /// <value>Default: false. Safe only if no clock in the cluster runs more than 10% faster than another.</value>
    public bool LeaseReads { get; init; }

    /// <summary>The maximum number of entries in one message.</summary>
    /// <value>At least 1. Default: 1,024.</value>
    public int MaxEntriesPerAppend { get; init; } = 1024;

    /// <summary>The maximum number of bytes in one message. One entry is always sent, even if it is larger.</summary>
    /// <value>At least 1. Default: 64 KiB, so that heartbeats do not wait long behind large messages.</value>
    public int MaxBytesPerAppend { get; init; } = 64 * 1024;

    /// <summary>The maximum number of unacknowledged messages with entries or snapshot chunks per follower.</summary>
    /// <value>At least 1. Default: 16.</value>
    public int MaxInFlightAppends { get; init; } = 16;

    /// <summary>The maximum size of a command, in bytes.</summary>
    /// <value>At least 1. Default: 1 MiB.</value>
    public int MaxCommandBytes { get; init; } = 1024 * 1024;

    /// <summary>The maximum size of the entries in memory. Above this limit, the leader rejects proposals.</summary>
    /// <value>At least twice the largest command. Default: 64 MiB.</value>
    public int MaxLogBytesInMemory { get; init; } = 64 * 1024 * 1024;

    /// <summary>The number of entries kept before a snapshot, for followers that are slightly behind.</summary>
    /// <value>At least 0. Default: 10,000.</value>
    public int EntriesKeptBehindSnapshot { get; init; } = 10_000;

    /// <summary>The maximum size of the entries that are kept before a snapshot.</summary>
    internal long BytesKeptBehindSnapshot { get; init; } = 16 * 1024 * 1024;

    /// <summary>The size of one chunk of a snapshot, in bytes.</summary>
    /// <value>At least 1. Default: 64 KiB.</value>
    public int SnapshotChunkBytes { get; init; } = 64 * 1024;

    /// <summary>The maximum number of reads waiting for quorum confirmation.</summary>
    /// <value>At least 1. Default: 10,000.</value>
    public int MaxPendingReads { get; init; } = 10_000;

    /// <summary>Validates that all settings are in range.</summary>
    /// <exception cref="ArgumentException">A setting is out of range. The message identifies the setting.</exception>
    public void Validate()
    {
        Require(HeartbeatInterval > TimeSpan.Zero, nameof(HeartbeatInterval), "more than zero");
        Require(
            HeartbeatInterval <= ElectionTimeout / 3, nameof(ElectionTimeout), "at least three heartbeat intervals");
        Require(MaxTermStepAfterStart >= 1, nameof(MaxTermStepAfterStart), "at least 1");
        Require(MaxEntriesPerAppend >= 1, nameof(MaxEntriesPerAppend), "at least 1");
        Require(MaxBytesPerAppend >= 1, nameof(MaxBytesPerAppend), "at least 1");
        Require(MaxInFlightAppends >= 1, nameof(MaxInFlightAppends), "at least 1");
        Require(MaxCommandBytes >= 1, nameof(MaxCommandBytes), "at least 1");
        Require(
            MaxLogBytesInMemory >= 2L * MaxCommandBytes,
            nameof(MaxLogBytesInMemory),
            "at least twice the largest command");
        Require(EntriesKeptBehindSnapshot >= 0, nameof(EntriesKeptBehindSnapshot), "at least 0");
        Require(SnapshotChunkBytes >= 1, nameof(SnapshotChunkBytes), "at least 1");
        Require(MaxPendingReads >= 1, nameof(MaxPendingReads), "at least 1");
    }

    private static void Require(bool condition, string setting, string range)
    {
        if (!condition)
            throw new ArgumentException($"{setting} must be {range}.", nameof(setting));
    }
}
