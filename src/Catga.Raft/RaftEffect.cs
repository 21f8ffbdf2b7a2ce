using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Raft.Messages;

namespace Catga.Raft;

/// <summary>An action that the node asks its host to perform.</summary>
/// <remarks>
/// The effects must be performed in the order of the list, within one step and across steps. Writes can run in the
/// background and be combined, but a <see cref="Send"/> must wait until everything listed before it is durable. Only a
/// <see cref="Ping"/> and its reply do not wait for entries and snapshots. They wait for <see cref="PersistVote"/>.
/// Messages can be late or get lost. A crash can interrupt the list at any point.
/// </remarks>
public closed record RaftEffect
{
    /// <summary>Stores the term and vote. The host responds with <see cref="RaftInput.VotePersisted"/>.</summary>
    /// <param name="Term">The current term.</param>
    /// <param name="VotedFor">The candidate that the node votes for in this term; null if it has not voted.</param>
    public sealed record PersistVote(Term Term, MemberId? VotedFor) : RaftEffect
    {
        /// <summary>See <see cref="DurableState.LastAcknowledged"/>.</summary>
        public LogPosition? LastAcknowledged { get; init; }

        /// <summary>See <see cref="DurableState.LongestPromise"/>.</summary>
        public TimeSpan LongestPromise { get; init; }
    }

    /// <summary>
    /// Appends entries to the stored log. The host responds with <see cref="RaftInput.EntriesPersisted"/>.
    /// </summary>
    /// <param name="Entries">At least one entry, without gaps.</param>
    public sealed record PersistEntries(IReadOnlyList<LogEntry> Entries) : RaftEffect
    {
        /// <summary>See <see cref="DurableState.Committed"/>.</summary>
        public LogIndex Committed { get; init; }
    }

    /// <summary>Removes the end of the stored log, which conflicts with a newer leader's log (Raft §5.3).</summary>
    /// <param name="From">The first entry to remove.</param>
    public sealed record TruncateSuffix(LogIndex From) : RaftEffect;

    /// <summary>The beginning of the log can be removed from the disk, because a snapshot covers it.</summary>
    /// <param name="UpTo">The last entry that can be removed.</param>
    public sealed record DropPrefix(LogIndex UpTo) : RaftEffect;

    /// <summary>Sends a message to a member. The message must not reach another incarnation of the same node.</summary>
    /// <param name="To">The receiver.</param>
    /// <param name="Message">The message.</param>
    public sealed record Send(MemberId To, RaftMessage Message) : RaftEffect;

    /// <summary>Starts the timer, replacing the previous timer.</summary>
    /// <param name="At">When the timer elapses, on the same clock as the inputs.</param>
    public sealed record ArmTimer(TimeSpan At) : RaftEffect;

    /// <summary>Applies committed entries to the state, in order and exactly once.</summary>
    /// <param name="Entries">At least one entry, contiguous with the previously applied entries.</param>
    public sealed record Apply(IReadOnlyList<LogEntry> Entries) : RaftEffect;

    /// <summary>
    /// A proposal or membership change has been assigned a log index. It is complete when an entry of the same term is
    /// applied at that index.
    /// </summary>
    /// <param name="Id">The ID of the request.</param>
    /// <param name="Index">The index of the entry.</param>
    /// <param name="Term">The term. If an entry of another term is applied there, the request is lost.</param>
    public sealed record Accepted(long Id, LogIndex Index, Term Term) : RaftEffect;

    /// <summary>A request was rejected. It has no effect.</summary>
    /// <param name="Id">The ID of the request.</param>
    /// <param name="Reason">The reason.</param>
    /// <param name="Leader">The current leader, if it is known.</param>
    public sealed record Refused(long Id, RefusalReason Reason, MemberId? Leader) : RaftEffect;

    /// <summary>A read can be served from the state that results from the preceding effects.</summary>
    /// <param name="ReadId">The ID of the read.</param>
    public sealed record ReadReady(long ReadId) : RaftEffect;

    /// <summary>
    /// The node is now an active leader: an entry of its term, and with it all earlier ones, is committed and applied.
    /// This is true only while its lease lasts. If the effect is performed late, it may no longer be true, so check
    /// <see cref="RaftStatus.LeaseUntil"/>.
    /// </summary>
    /// <param name="Term">The new term. It can be used as a fencing token.</param>
    public sealed record BecameLeader(Term Term) : RaftEffect;

    /// <summary>
    /// The node is no longer an active leader. This effect is emitted before another node can become one.
    /// </summary>
    /// <param name="Term">The term in which the node was the leader.</param>
    public sealed record LostLeadership(Term Term) : RaftEffect;

    /// <summary>A leadership transfer has ended on this node.</summary>
    /// <param name="Id">The ID of the request.</param>
    /// <param name="HandedOver">True if the target was asked to take over and this node has stepped down.</param>
    public sealed record TransferEnded(long Id, bool HandedOver) : RaftEffect;

    /// <summary>The node has learned of a new leader, or no longer knows of any leader.</summary>
    /// <param name="Term">The current term.</param>
    /// <param name="Leader">The leader, as far as the node knows.</param>
    public sealed record LeaderChanged(Term Term, MemberId? Leader) : RaftEffect;

    /// <summary>The disk was restored from an older copy and lacks entries that the node has acknowledged.</summary>
    /// <param name="Acknowledged">The last entry that the node has acknowledged, according to another member.</param>
    /// <param name="Last">The last entry on the disk.</param>
    public sealed record FoundOutdated(LogPosition Acknowledged, LogPosition Last) : RaftEffect;

    /// <summary>Reads old entries for a follower. The host responds with <see cref="RaftInput.EntriesRead"/>.</summary>
    /// <param name="For">The follower.</param>
    /// <param name="From">The first entry to read.</param>
    /// <param name="MaxEntries">The maximum number of entries.</param>
    /// <param name="MaxBytes">The maximum total size of the entries. At least one entry is always read.</param>
    public sealed record ReadEntries(MemberId For, LogIndex From, int MaxEntries, int MaxBytes) : RaftEffect;

    /// <summary>
    /// Reads a chunk of a snapshot, or of the newest one if that snapshot is gone. The host responds with
    /// <see cref="RaftInput.SnapshotRead"/>.
    /// </summary>
    /// <param name="For">The follower.</param>
    /// <param name="SnapshotIndex">The snapshot that the follower is receiving.</param>
    /// <param name="Offset">The offset to read from, in bytes.</param>
    /// <param name="MaxBytes">The maximum number of bytes.</param>
    public sealed record ReadSnapshot(MemberId For, LogIndex SnapshotIndex, long Offset, int MaxBytes) : RaftEffect;

    /// <summary>Stores a chunk of a snapshot from the leader. Offset zero starts a new snapshot.</summary>
    /// <param name="Point">The last entry that the snapshot covers, and the members at that time.</param>
    /// <param name="Offset">The offset of this chunk, in bytes.</param>
    /// <param name="Content">The bytes of this chunk.</param>
    public sealed record WriteSnapshot(SnapshotPoint Point, long Offset, ReadOnlyMemory<byte> Content) : RaftEffect;

    /// <summary>
    /// Installs the received snapshot: makes it durable, starts the log after it, and restores the state from it. These
    /// steps must be atomic, even if the node crashes.
    /// </summary>
    /// <param name="Point">The last entry that the snapshot covers, and the members at that time.</param>
    public sealed record InstallSnapshot(SnapshotPoint Point) : RaftEffect;
}
