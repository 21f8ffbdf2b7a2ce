namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// The faults of a simulation and their frequencies. There are several profiles, because each exposes different bugs.
/// </summary>
public sealed record FaultProfile(string Name)
{
    /// <summary>The chance that a message is lost, and that it comes twice.</summary>
    public double Loss { get; init; }

    public double Duplication { get; init; }

    /// <summary>The delay of a message. Without reordering, a link behaves like a stream.</summary>
    public TimeSpan MinDelay { get; init; } = TimeSpan.FromMilliseconds(1);

    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromMilliseconds(8);

    public bool MayOvertake { get; init; }

    /// <summary>The least bandwidth of a link. Each has up to three times as much. Zero for no limit.</summary>
    public int BytesPerSecond { get; init; }

    public bool HasSlowLinks => BytesPerSecond > 0;

    /// <summary>The bytes that are added to each command, and to each snapshot.</summary>
    public int CommandPadding { get; init; }

    public int SnapshotPadding { get; init; }

    /// <summary>How long a sync takes, and the chance that it takes twenty times as long.</summary>
    public TimeSpan MaxSync { get; init; } = TimeSpan.FromMilliseconds(3);

    public double SlowSync { get; init; }

    /// <summary>The chance that the node crashes before any given effect.</summary>
    public double CrashPerEffect { get; init; }

    /// <summary>The chance that a virus scanner has a file open when it is created, opened, renamed or deleted.</summary>
    public double SharingViolation { get; init; }

    /// <summary>Mean time between faults of a kind; zero for never.</summary>
    public TimeSpan PartitionEvery { get; init; }

    public TimeSpan CrashEvery { get; init; }

    /// <summary>A node is down for up to five seconds.</summary>
    public TimeSpan OutageEvery { get; init; }

    /// <summary>All nodes crash at once, as in a power failure.</summary>
    public TimeSpan BlackoutEvery { get; init; }

    /// <summary>A disk hangs for up to ten election timeouts.</summary>
    public TimeSpan StallEvery { get; init; }

    public TimeSpan PauseEvery { get; init; }

    public TimeSpan TransferEvery { get; init; }

    public TimeSpan MembershipEvery { get; init; }

    /// <summary>
    /// True if the third founder is a standby node, and the last one of five or more an observer.
    /// </summary>
    public bool HasStandbyAndObserver { get; init; }

    /// <summary>A node restarts with an empty disk, as a new incarnation.</summary>
    public TimeSpan WipeEvery { get; init; }

    /// <summary>
    /// A node's disk is copied, or a follower's disk is replaced by its older copy while the current leader knows that
    /// the follower had more entries.
    /// </summary>
    public TimeSpan RestoreEvery { get; init; }

    /// <summary>
    /// How much faster or slower a node's clock may run. With 0.047, one can run nearly 10% faster than another, which
    /// is the most that leases tolerate.
    /// </summary>
    public double ClockDrift { get; init; } = 0.047;

    public bool LeaseReads { get; init; }

    /// <summary>Every node has an election timeout of its own, and another one after each restart.</summary>
    public bool HasMixedTimeouts { get; init; }

    /// <summary>The number of applied entries between snapshots, and of entries kept after one.</summary>
    public int SnapshotEvery { get; init; } = int.MaxValue;

    public int EntriesKept { get; init; } = 8;

    /// <summary>
    /// Small values split snapshots into many chunks. With large values, one late chunk is a whole snapshot.
    /// </summary>
    public int SnapshotChunkBytes { get; init; } = 200;

    /// <summary>Bytes of the log in memory; small, so that followers must be served from the disk.</summary>
    public int LogBytesInMemory { get; init; } = 1 << 20;

    public override string ToString() => Name;

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    public static FaultProfile Calm { get; } = new("calm");

    /// <summary>An unreliable network, and nodes that crash.</summary>
    public static FaultProfile Storm { get; } = new("storm")
    {
        Loss = 0.05,
        Duplication = 0.05,
        MaxDelay = TimeSpan.FromMilliseconds(40),
        MayOvertake = true,
        PartitionEvery = Seconds(1.5),
        CrashEvery = Seconds(3),
        PauseEvery = Seconds(4),
        CrashPerEffect = 0.0002,
        SlowSync = 0.02,
        BlackoutEvery = Seconds(9),
        SnapshotEvery = 100,
    };

    /// <summary>
    /// Ordered streams, all kinds of partitions, pauses that outlast the lease, and leadership transfers.
    /// </summary>
    public static FaultProfile Fractures { get; } = new("fractures")
    {
        PartitionEvery = Seconds(0.7),
        PauseEvery = Seconds(1.2),
        TransferEvery = Seconds(0.9),
        CrashEvery = Seconds(5),
        StallEvery = Seconds(4),
        LeaseReads = true,
        HasMixedTimeouts = true,
    };

    /// <summary>Crashes between any two effects, slow disks, and log compaction.</summary>
    public static FaultProfile Ruins { get; } = new("ruins")
    {
        Loss = 0.02,
        CrashPerEffect = 0.002,
        CrashEvery = Seconds(0.8),
        SlowSync = 0.1,
        MaxSync = TimeSpan.FromMilliseconds(10),
        StallEvery = Seconds(2),
        BlackoutEvery = Seconds(5),
        PartitionEvery = Seconds(3),
        SnapshotEvery = 12,
        EntriesKept = 4,
        LogBytesInMemory = 4096,
    };

    /// <summary>
    /// Members come and go, lose their vote and get it back, and some lose their disk, while the network misbehaves.
    /// </summary>
    public static FaultProfile Migration { get; } = new("migration")
    {
        Loss = 0.02,
        Duplication = 0.02,
        MayOvertake = true,
        MaxDelay = TimeSpan.FromMilliseconds(20),
        PartitionEvery = Seconds(1),
        CrashEvery = Seconds(2),
        TransferEvery = Seconds(3),
        MembershipEvery = Seconds(0.25),
        HasStandbyAndObserver = true,
        WipeEvery = Seconds(3),
        CrashPerEffect = 0.0003,
        SnapshotEvery = 40,
    };

    /// <summary>
    /// Message delays are close to the election timeout, so elections collide and old messages arrive in new terms.
    /// </summary>
    public static FaultProfile Fog { get; } = new("fog")
    {
        MaxDelay = TimeSpan.FromMilliseconds(90),
        MayOvertake = true,
        Duplication = 0.1,
        PauseEvery = Seconds(2),
        CrashEvery = Seconds(4),
        SlowSync = 0.05,
        CrashPerEffect = 0.0003,
        SnapshotEvery = 6,
        EntriesKept = 1,
        SnapshotChunkBytes = 4096,
    };

    /// <summary>Leadership is transferred while links break, so former leaders notice their replacement late.</summary>
    public static FaultProfile Handovers { get; } = new("handovers")
    {
        Loss = 0.1,
        PartitionEvery = Seconds(0.4),
        TransferEvery = Seconds(0.15),
        PauseEvery = Seconds(3),
        StallEvery = Seconds(3),
        LeaseReads = true,
    };

    /// <summary>Disks are replaced by older copies, and the leader that has detected this often crashes.</summary>
    public static FaultProfile Copies { get; } = new("copies")
    {
        Loss = 0.02,
        MaxDelay = TimeSpan.FromMilliseconds(20),
        PartitionEvery = Seconds(1),
        CrashEvery = Seconds(2),
        RestoreEvery = Seconds(0.3),
        CrashPerEffect = 0.0003,
        SnapshotEvery = 100,
    };

    /// <summary>Virus scanners keep files open, while nodes crash and replace their logs by snapshots.</summary>
    public static FaultProfile Scanners { get; } = new("scanners")
    {
        SharingViolation = 0.15,
        Loss = 0.02,
        CrashPerEffect = 0.001,
        CrashEvery = Seconds(1.5),
        BlackoutEvery = Seconds(5),
        PartitionEvery = Seconds(1.5),
        LeaseReads = true,
        SnapshotEvery = 20,
        EntriesKept = 4,
        LogBytesInMemory = 4096,
    };

    /// <summary>
    /// Nodes return from outages behind slow links. Sending a snapshot can take longer than the time between two.
    /// </summary>
    public static FaultProfile SlowLinks { get; } = new("slow-links")
    {
        BytesPerSecond = 40_000,
        MaxDelay = TimeSpan.FromMilliseconds(100),
        CommandPadding = 480,
        SnapshotPadding = 96 * 1024,
        SnapshotChunkBytes = 4096,
        OutageEvery = Seconds(6),
        PartitionEvery = Seconds(10),
        SnapshotEvery = 40,
        LogBytesInMemory = 32 * 1024,
    };

    public static IReadOnlyList<FaultProfile> Faulty { get; } =
        [Storm, Fractures, Ruins, Migration, Fog, Handovers, Copies, Scanners, SlowLinks];

    public static FaultProfile Find(string name) => name == Calm.Name
        ? Calm
        : Faulty.FirstOrDefault(profile => profile.Name == name) ?? throw new FormatException(
            $"The profile {name} is not known: there are {string.Join(", ", Faulty)} and {Calm}");
}
