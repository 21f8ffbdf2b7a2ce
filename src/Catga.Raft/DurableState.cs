using Catga.Raft.Identity;
using Catga.Raft.Log;

namespace Catga.Raft;

/// <summary>The state that a node reads from its disk when it starts.</summary>
/// <param name="Snapshot">The newest snapshot. In a new cluster it has index zero and the first configuration.</param>
public sealed record DurableState(SnapshotPoint Snapshot)
{
    /// <summary>The last term that was written to the disk.</summary>
    public Term Term { get; init; }

    /// <summary>The candidate that this node voted for in that term; null if it did not vote.</summary>
    public MemberId? VotedFor { get; init; }

    /// <summary>
    /// The longest time for which this node may have promised not to vote for another node. After startup, the node
    /// grants no votes for this long.
    /// </summary>
    /// <value>Default: zero, for a node that has never followed a leader.</value>
    public TimeSpan LongestPromise { get; init; }

    /// <summary>
    /// The last entry that this node has acknowledged, if its disk was restored from an older copy and no longer
    /// contains that entry. Otherwise null.
    /// </summary>
    public LogPosition? LastAcknowledged { get; init; }

    /// <summary>The highest index that was known to be committed when the log was last written.</summary>
    public LogIndex Committed { get; init; }

    /// <summary>The entries after the snapshot, without gaps.</summary>
    public IReadOnlyList<LogEntry> Entries { get; init; } = [];
}
