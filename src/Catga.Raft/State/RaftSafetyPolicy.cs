using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Raft.Membership;

namespace Catga.Raft.State;

/// <summary>
/// The rules that make Raft safe, each with the section that explains it. They are virtual so that the simulation can
/// break one rule at a time and check that the error is noticed.
/// </summary>
internal class RaftSafetyPolicy
{
    /// <summary>A voter gives one vote per term (Raft §5.2).</summary>
    public virtual bool MayVoteFor(MemberId candidate, MemberId? votedFor) => votedFor is null || votedFor == candidate;

    /// <summary>
    /// A voter votes only for candidates whose log is at least as up to date as its own. So every leader has all
    /// committed entries (Raft §5.4.1).
    /// </summary>
    public virtual bool IsUpToDate(LogIndex lastIndex, Term lastTerm, RaftLog log) =>
        lastTerm > log.LastTerm || (lastTerm == log.LastTerm && lastIndex >= log.LastIndex);

    /// <summary>
    /// A voter whose disk was restored from an older copy votes only for candidates that have all entries which it has
    /// acknowledged. The quorum that committed these entries still relies on this voter.
    /// </summary>
    public virtual bool HasAcknowledgedEntries(LogPosition last, LogPosition? lastAcknowledged) =>
        lastAcknowledged is not { } held || !last.IsBehind(held);

    /// <summary>
    /// A voter that has heard from a leader votes for no other node until its promise has ended, also after a restart
    /// (dissertation §4.2.3). The leader's lease depends on this.
    /// </summary>
    public virtual bool IsBoundToLeader(NodeState node) => node.Now < node.PromisedUntil;

    /// <summary>
    /// Entries that are already in the log are kept, with all entries after them. An old or repeated message must not
    /// remove later entries, which may be committed (Raft §5.3).
    /// </summary>
    public virtual bool IsInLogAlready(RaftLog log, LogEntry entry) => log.Contains(entry.Index, entry.Term);

    /// <summary>A leader commits only entries of its own term by counting replicas (Raft §5.4.2).</summary>
    public virtual bool MayCommitByCounting(Term entryTerm, Term currentTerm) => entryTerm == currentTerm;

    /// <summary>A quorum must confirm the leader after a read has arrived (dissertation §6.4).</summary>
    public virtual bool IsReadConfirmed(long readRound, long confirmedRound) => confirmedRound >= readRound;

    /// <summary>A follower asks the leader what is committed (dissertation §6.4).</summary>
    public virtual bool MayFollowerReadLocally => false;

    /// <summary>
    /// A leader steps down as soon as its quorum may elect another one (dissertation §6.2). This time is compared with
    /// the clock before every input, so that a leader that was paused steps down before it responds to anything.
    /// </summary>
    public virtual TimeSpan StepsDownAt(TimeSpan promisedUntil) => promisedUntil;

    /// <summary>A lease is compared with the clock whenever it is used (dissertation §6.4.1).</summary>
    public virtual bool IsLeaseValid(TimeSpan leaseUntil, TimeSpan now) => now < leaseUntil;

    /// <summary>A leader that has asked another node to take over holds no lease for the rest of its term.</summary>
    public virtual bool MayKeepLeaseInTransfer => false;

    /// <summary>A log that contains everything that a snapshot contains is kept (Raft §7).</summary>
    public virtual bool IsSnapshotRedundant(RaftLog log, SnapshotPoint point) =>
        point.Index <= log.CommitIndex || log.TermAt(point.Index) == point.Term;

    /// <summary>
    /// Only one change is made at a time, and only after an entry of the leader's own term has been committed.
    /// Otherwise two leaders could create two configurations without a common quorum (dissertation §4.1, and its
    /// correction of 2015).
    /// </summary>
    public virtual bool MayChangeMembership(RaftLog log, Term currentTerm) =>
        log.Configurations.LatestIndex <= log.CommitIndex && log.TermAt(log.CommitIndex) == currentTerm;

    /// <summary>
    /// A change adds or removes the vote of at most one member. So every majority before the change has a member in
    /// common with every majority after it (dissertation §4.1).
    /// </summary>
    public virtual ClusterConfiguration Change(ClusterConfiguration configuration, MembershipChange change) =>
        change.ApplyTo(configuration);
}
