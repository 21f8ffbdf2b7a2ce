using Catga.Raft.Identity;
using Catga.Raft.Log;

namespace Catga.Raft.Messages;

/// <summary>A message from one member to another.</summary>
/// <param name="Term">The sender's term. A message from a lower term is out of date (Raft §5.1).</param>
public abstract record RaftMessage(Term Term);

/// <summary>
/// Asks whether the receiver would vote for the sender in the next term. A node asks this before it raises its term, so
/// that a node that cannot win does not disturb the others (dissertation §9.6). The reply promises nothing, and
/// nobody's term changes.
/// </summary>
/// <param name="Term">The sender's current term. The election would be in the next one.</param>
/// <param name="LastIndex">The last entry of the sender's log.</param>
/// <param name="LastTerm">The term of that entry.</param>
public sealed record PreVoteRequest(Term Term, LogIndex LastIndex, Term LastTerm) : RaftMessage(Term);

/// <summary>The reply to a <see cref="PreVoteRequest"/>. It does not count as a vote.</summary>
/// <param name="Term">The term of the node that replies.</param>
/// <param name="Candidacy">The term of the planned election.</param>
/// <param name="Granted">True if the node would probably vote for the sender.</param>
public sealed record PreVoteReply(Term Term, Term Candidacy, bool Granted) : RaftMessage(Term)
{
    /// <summary>The last entry that the node knows to be committed; zero if it knows of none.</summary>
    public LogPosition Committed { get; init; }

    /// <summary>The term in which the node learned this.</summary>
    public Term CommittedIn { get; init; }
}

/// <summary>Asks for a vote (Raft §5.2).</summary>
/// <param name="Term">The term of the election.</param>
/// <param name="LastIndex">The last entry of the sender's log.</param>
/// <param name="LastTerm">The term of that entry.</param>
/// <param name="ByTransfer">
/// True if the current leader has asked the sender to take over. The receiver then votes even if it still hears that
/// leader (dissertation §3.10).
/// </param>
public sealed record VoteRequest(Term Term, LogIndex LastIndex, Term LastTerm, bool ByTransfer) : RaftMessage(Term);

/// <summary>The reply to a <see cref="VoteRequest"/>. A granted vote is durable before the reply is sent.</summary>
/// <param name="Term">The voter's term.</param>
/// <param name="Granted">Whether the vote was given.</param>
public sealed record VoteReply(Term Term, bool Granted) : RaftMessage(Term);

/// <summary>The leader's new entries. Without entries it is a heartbeat (Raft §5.3).</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="PreviousIndex">The index before the first entry. Zero matches every log.</param>
/// <param name="PreviousTerm">The term of the entry at that index.</param>
/// <param name="Entries">The entries, without gaps.</param>
/// <param name="CommitIndex">The leader's commit index.</param>
/// <param name="Round">The leader's round. The reply repeats it.</param>
public sealed record AppendEntries(
    Term Term,
    LogIndex PreviousIndex,
    Term PreviousTerm,
    IReadOnlyList<LogEntry> Entries,
    LogIndex CommitIndex,
    long Round) : RaftMessage(Term);

/// <summary>
/// Signals that the leader is alive while its heartbeat is waiting for a disk write or a slow link. A ping carries no
/// log information, so neither the ping nor its reply waits for entries.
/// </summary>
/// <param name="Term">The leader's term.</param>
/// <param name="Round">The leader's round. The reply repeats it.</param>
public sealed record Ping(Term Term, long Round) : RaftMessage(Term)
{
    /// <summary>
    /// True if earlier data is still on its way to the receiver, so the host should use another connection if it has
    /// one. The receiver does not need this value.
    /// </summary>
    public bool IsUrgent { get; init; }
}

/// <summary>A reply to the leader. Every reply shows that the sender follows this leader.</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Round">The round of the message being replied to.</param>
/// <param name="Promise">
/// How long after receiving that message the follower will not vote for another node (dissertation §6.4.1). The
/// follower chooses one to five times its election timeout, so the leader does not need to know the follower's
/// settings.
/// </param>
public abstract record LeaderReply(Term Term, long Round, TimeSpan Promise) : RaftMessage(Term);

/// <summary>
/// The reply to a <see cref="Ping"/>. A follower also sends it while its heartbeat reply is waiting for a disk write.
/// </summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Round">The round of the message being replied to.</param>
/// <param name="Promise">See <see cref="LeaderReply"/>.</param>
public sealed record PingReply(Term Term, long Round, TimeSpan Promise) : LeaderReply(Term, Round, Promise);

/// <summary>The entries match the follower's log and are durable.</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Round">The round of the message being replied to.</param>
/// <param name="Promise">See <see cref="LeaderReply"/>.</param>
/// <param name="MatchIndex">The last entry up to which the follower's log equals the leader's.</param>
public sealed record AppendAccepted(Term Term, long Round, TimeSpan Promise, LogIndex MatchIndex)
    : LeaderReply(Term, Round, Promise);

/// <summary>Reports that the entries do not match, and where the leader can try next (Raft §5.3).</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Round">The round of the message being replied to.</param>
/// <param name="Promise">See <see cref="LeaderReply"/>.</param>
/// <param name="PreviousIndex">The index that did not match. The leader uses it to recognize outdated replies.</param>
/// <param name="HintIndex">
/// The highest index, at or before the mismatched index, at which the logs may still match.
/// </param>
/// <param name="HintTerm">The term of the follower's entry at that index.</param>
public sealed record AppendRejected(
    Term Term,
    long Round,
    TimeSpan Promise,
    LogIndex PreviousIndex,
    LogIndex HintIndex,
    Term HintTerm) : LeaderReply(Term, Round, Promise);

/// <summary>A chunk of a snapshot, for a follower that needs entries which the log no longer has (Raft §7).</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="Point">The last entry that the snapshot covers, and the members at that time.</param>
/// <param name="Offset">The offset of this chunk in the snapshot, in bytes.</param>
/// <param name="Content">The bytes of this chunk.</param>
/// <param name="IsLast">True if this is the last chunk.</param>
/// <param name="Round">The leader's round. The reply repeats it.</param>
public sealed record SnapshotChunk(
    Term Term,
    SnapshotPoint Point,
    long Offset,
    ReadOnlyMemory<byte> Content,
    bool IsLast,
    long Round) : RaftMessage(Term);

/// <summary>Tells the leader how much of a snapshot the follower has received.</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Round">The round of the message being replied to.</param>
/// <param name="Promise">See <see cref="LeaderReply"/>.</param>
/// <param name="SnapshotIndex">The index of the snapshot.</param>
/// <param name="NextOffset">The offset that the follower needs next, in bytes.</param>
/// <param name="Installed">True if the follower needs nothing more, and everything is durable.</param>
public sealed record SnapshotReply(
    Term Term,
    long Round,
    TimeSpan Promise,
    LogIndex SnapshotIndex,
    long NextOffset,
    bool Installed) : LeaderReply(Term, Round, Promise);

/// <summary>Asks which entry must be applied before a follower can serve a read (dissertation §6.4).</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="ReadId">Identifies the read. The number is never used again, not even after a restart.</param>
public sealed record ReadIndexRequest(Term Term, long ReadId) : RaftMessage(Term);

/// <summary>The reply to a <see cref="ReadIndexRequest"/>, after a quorum has confirmed the leader.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="ReadId">Identifies the read.</param>
/// <param name="ReadIndex">The follower can serve the read when it has applied this entry.</param>
public sealed record ReadIndexReply(Term Term, long ReadId, LogIndex ReadIndex) : RaftMessage(Term);

/// <summary>Asks a follower to start an election immediately and to take over as leader (dissertation §3.10).</summary>
/// <param name="Term">The leader's term.</param>
public sealed record TimeoutNow(Term Term) : RaftMessage(Term);

/// <summary>
/// Tells the receiver what it has acknowledged to the sender. It is the first message on every new connection, because
/// the receiver may have restarted with a disk that was restored from an older copy.
/// </summary>
/// <param name="Term">The sender's term.</param>
/// <param name="Acknowledged">The last entry that the receiver has acknowledged.</param>
public sealed record Reminder(Term Term, LogPosition Acknowledged) : RaftMessage(Term);
