using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>What stays when a node is stopped; a test may wipe it, or let it fail.</summary>
internal sealed class MemoryDisk
{
    public StoredIdentity? Identity { get; set; }

    public Term Term { get; set; }

    public MemberId? VotedFor { get; set; }

    /// <summary>The vote as the last complete flush has left it.</summary>
    public (Term Term, MemberId? VotedFor) FlushedVote { get; set; }

    public TimeSpan LongestPromise { get; set; }

    public LogPosition? LastAcknowledged { get; set; }

    public (SnapshotPoint Point, byte[] Content)? Snapshot { get; set; }

    public List<LogEntry> Entries { get; } = [];

    public bool FailsToSync { get; set; }

    /// <summary>Closed, flushes wait.</summary>
    public ManualResetEventSlim Flushes { get; } = new(initialState: true);

    /// <summary>Flushes that have begun.</summary>
    public int FlushCount { get; set; }

    public int Snapshots { get; set; }

    /// <summary>All entries up to here are gone from the front.</summary>
    public LogIndex Start { get; set; }

    /// <summary>Another disk with the same content.</summary>
    public MemoryDisk Copy()
    {
        MemoryDisk copy = new()
        {
            Identity = Identity,
            Term = Term,
            VotedFor = VotedFor,
            LastAcknowledged = LastAcknowledged,
            Snapshot = Snapshot,
            Start = Start,
        };
        copy.Entries.AddRange(Entries);
        return copy;
    }
}
