using System.Security.Cryptography;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>The services that the parts of a running node share.</summary>
internal sealed record NodeServices
{
    private const long MinLogBytes = 64L * 1024 * 1024;

    // A follower that is behind by less than this gets entries; otherwise it gets a snapshot.
    private const int MaxEntriesKept = 10_000;

    // Large enough that a node with an older copy of its folder almost never uses a term that already had a leader.
    private const int MaxTermStepAfterStart = 1000;

    public required RaftHostOptions Options { get; init; }

    /// <summary>A monotonic clock that also provides the wall-clock time.</summary>
    public required TimeProvider Clock { get; init; }

    public required IRaftStorage Storage { get; init; }

    public required IRaftTransport Transport { get; init; }

    public required IReplicatedState State { get; init; }

    /// <summary>The only thread that writes to the storage.</summary>
    public required SerialThread Disk { get; init; }

    /// <summary>The only thread that calls the state.</summary>
    public required SerialThread ApplyThread { get; init; }

    /// <summary>Writes snapshots. This can take long, and the log continues meanwhile.</summary>
    public required SerialThread Snapshots { get; init; }

    /// <summary>Cancelled when the node stops, to end long operations.</summary>
    public required CancellationToken StopToken { get; init; }

    public required EventQueue EventQueue { get; init; }

    public required ILogger Logger { get; init; }

    public required NodeMetrics Metrics { get; init; }

    /// <summary>Stops the node because of a fatal error.</summary>
    public required Action<Exception> Fail { get; init; }

    /// <summary>The current time for the inputs of the consensus algorithm.</summary>
    public TimeSpan Now => Clock.GetElapsedTime(0);

    /// <summary>The wall-clock time, in microseconds since 1970.</summary>
    public long Date => Clock.GetUtcNow().ToUnixTimeMilliseconds() * 1000;

    /// <summary>Returns the settings for the consensus algorithm. Every call creates another random seed.</summary>
    public RaftSettings Settings() => new()
    {
        ElectionTimeout = Options.ElectionTimeout,
        HeartbeatInterval = Options.HeartbeatInterval,
        MaxTermStepAfterStart = MaxTermStepAfterStart,
        IsStandby = Options.IsStandby || Options.IsObserver,
        IsSlowAfterStart = Options.IsSlowAfterStart,
        LeaseReads = Options.LeaseReads,
        MaxCommandBytes = Options.MaxCommandBytes,
        MaxLogBytesInMemory = (int)Math.Max(MinLogBytes, Math.Min(4L * Options.MaxCommandBytes, int.MaxValue)),
        EntriesKeptBehindSnapshot = Math.Min(MaxEntriesKept, Options.SnapshotEveryEntries),
        Seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))),
    };
}
