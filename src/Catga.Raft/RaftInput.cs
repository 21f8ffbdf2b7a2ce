using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Raft.Membership;
using Catga.Raft.Messages;

namespace Catga.Raft;

/// <summary>An event that the node reacts to.</summary>
/// <param name="At">The time on a monotonic clock that also counts while the machine sleeps.</param>
public closed record RaftInput(TimeSpan At)
{
    /// <summary>The node starts. This is always the first input.</summary>
    /// <param name="At">The time of the event.</param>
    public sealed record Started(TimeSpan At) : RaftInput(At);

    /// <summary>
    /// The timer has elapsed. An early or late timer is harmless, because the node checks its deadlines against the
    /// clock.
    /// </summary>
    /// <param name="At">The time of the event.</param>
    public sealed record TimerElapsed(TimeSpan At) : RaftInput(At);

    /// <summary>A message has arrived. The transport has checked the incarnation of the sender.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="From">The sender.</param>
    /// <param name="Message">The message.</param>
    public sealed record MessageReceived(TimeSpan At, MemberId From, RaftMessage Message) : RaftInput(At);

    /// <summary>A connection to a member has been opened or reopened.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Peer">The member.</param>
    public sealed record PeerConnected(TimeSpan At, MemberId Peer) : RaftInput(At);

    /// <summary>The term and vote of a <see cref="RaftEffect.PersistVote"/> are durable.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Term">The term that was stored.</param>
    public sealed record VotePersisted(TimeSpan At, Term Term) : RaftInput(At);

    /// <summary>The log is durable up to the last entry of a <see cref="RaftEffect.PersistEntries"/>.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Index">The index of that entry.</param>
    /// <param name="Term">The term of that entry. If the entry has been replaced, the input is ignored.</param>
    public sealed record EntriesPersisted(TimeSpan At, LogIndex Index, Term Term) : RaftInput(At);

    /// <summary>The response to <see cref="RaftEffect.ReadEntries"/>.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="For">The follower that needs the entries.</param>
    /// <param name="Entries">The entries. Empty if they have been removed from the log in the meantime.</param>
    public sealed record EntriesRead(TimeSpan At, MemberId For, IReadOnlyList<LogEntry> Entries) : RaftInput(At);

    /// <summary>Commands to append to the log. All waiting commands arrive in one batch.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Proposals">The commands, in order.</param>
    public sealed record Propose(TimeSpan At, IReadOnlyList<Proposal> Proposals) : RaftInput(At);

    /// <summary>A client of this node wants to read the committed state.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="ReadId">Identifies the read. The number is never used again, not even after a restart.</param>
    public sealed record Read(TimeSpan At, long ReadId) : RaftInput(At);

    /// <summary>A request for the leader to transfer leadership.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Id">Identifies the request in the response.</param>
    /// <param name="Target">The voter that should become the leader.</param>
    public sealed record TransferLeadership(TimeSpan At, long Id, MemberId Target) : RaftInput(At);

    /// <summary>A request for the leader to change the membership.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Id">Identifies the request in the response.</param>
    /// <param name="Change">The change.</param>
    public sealed record ChangeMembership(TimeSpan At, long Id, MembershipChange Change) : RaftInput(At);

    /// <summary>A snapshot of the state is durable.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="Index">The last entry that the snapshot covers.</param>
    public sealed record SnapshotTaken(TimeSpan At, LogIndex Index) : RaftInput(At);

    /// <summary>The response to <see cref="RaftEffect.ReadSnapshot"/>.</summary>
    /// <param name="At">The time of the event.</param>
    /// <param name="For">The follower that needs the snapshot.</param>
    /// <param name="Point">The snapshot that was read. It may be newer than the one that was asked for.</param>
    /// <param name="Offset">The offset of this chunk, in bytes.</param>
    /// <param name="Content">The bytes of this chunk.</param>
    /// <param name="IsLast">True if this is the last chunk.</param>
    public sealed record SnapshotRead(
        TimeSpan At, MemberId For, SnapshotPoint Point, long Offset, ReadOnlyMemory<byte> Content, bool IsLast)
        : RaftInput(At);
}

/// <summary>A command that a client wants to append to the log.</summary>
/// <param name="Id">Identifies the command in the response.</param>
/// <param name="Command">The bytes of the command.</param>
public readonly record struct Proposal(long Id, ReadOnlyMemory<byte> Command)
{
    /// <summary>
    /// Whether to append an <see cref="EntryKind.NoOp"/> entry instead of the command. Such an entry takes a log index
    /// without reaching the replicated state.
    /// </summary>
    public bool IsNoOp { get; init; }
}
