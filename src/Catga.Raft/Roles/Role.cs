using Catga.Raft.Identity;
using Catga.Raft.Invariants;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>The behavior of a node in one of its roles. Each handler returns the next role.</summary>
internal abstract class Role(NodeState node)
{
    public abstract RaftRole Name { get; }

    /// <summary>The time when the role must be called again.</summary>
    public abstract TimeSpan Deadline { get; }

    public virtual TimeSpan? LeaseUntil => null;

    protected NodeState Node { get; } = node;

    public virtual Role Enter() => this;

    /// <summary>Called when the role ends. Requests that are still waiting are completed here.</summary>
    public virtual void Leave()
    {
    }

    /// <summary>Checks before every input whether the role is still valid at the current time.</summary>
    public virtual Role BeforeInput() => this;

    public abstract Role OnDeadline();

    public Role OnPreVoteRequest(MemberId from, PreVoteRequest request, bool isBoundToLeader)
    {
        Voting.ReplyToPreVote(Node, from, request, isBoundToLeader);
        return this;
    }

    /// <summary>A node that votes for another one becomes a follower and gives that node time to win.</summary>
    public Role OnVoteRequest(MemberId from, VoteRequest request) =>
        Voting.ReplyToVote(Node, from, request) ? new Follower(Node) : this;

    /// <summary>A node whose disk is an older copy becomes a follower and learns the missing entries.</summary>
    public Role OnReminder(Reminder reminder) =>
        Node.TryAcceptReminder(reminder.Acknowledged) ? new Follower(Node) : this;

    public virtual void OnPeerConnected(MemberId peer) => Node.SendReminder(peer);

    public virtual Role OnPreVoteReply(MemberId from, PreVoteReply reply) => this;

    public virtual Role OnVoteReply(MemberId from, VoteReply reply) => this;

    public virtual Role OnVotePersisted(Term term) => this;

    public virtual Role OnEntriesPersisted() => this;

    // An outdated leader is told the newer term. In the current term, only a follower receives this message.
    public virtual Role OnAppendEntries(MemberId from, AppendEntries request)
    {
        RefuseOldLeader(from, request, request.PreviousIndex, request.Round);
        return this;
    }

    public virtual Role OnSnapshotChunk(MemberId from, SnapshotChunk chunk)
    {
        RefuseOldLeader(from, chunk, chunk.Point.Index, chunk.Round);
        return this;
    }

    public virtual Role OnPing(MemberId from, Ping ping)
    {
        Node.Send(from, new PingReply(Node.Term, ping.Round, TimeSpan.Zero));
        return this;
    }

    public virtual Role OnLeaderReply(MemberId from, LeaderReply reply) => this;

    public virtual Role OnReadIndexRequest(MemberId from, ReadIndexRequest request) => this;

    public virtual Role OnReadIndexReply(ReadIndexReply reply) => this;

    public virtual Role OnTimeoutNow() => this;

    public virtual Role OnPropose(IReadOnlyList<Proposal> proposals)
    {
        foreach (Proposal proposal in proposals)
            Node.Refuse(proposal.Id, RefusalReason.NotLeader);
        return this;
    }

    public virtual void OnRead(long readId) => Node.Refuse(readId, RefusalReason.NotLeader);

    public virtual void OnTransfer(RaftInput.TransferLeadership request) =>
        Node.Refuse(request.Id, RefusalReason.NotLeader);

    public virtual Role OnChangeMembership(RaftInput.ChangeMembership request)
    {
        Node.Refuse(request.Id, RefusalReason.NotLeader);
        return this;
    }

    public virtual void OnEntriesRead(RaftInput.EntriesRead read)
    {
    }

    public virtual void OnSnapshotRead(RaftInput.SnapshotRead read)
    {
    }

    public virtual void OnSnapshotTaken(LogIndex index) => Node.Compact(index, keepsAfter: index);

    private void RefuseOldLeader(MemberId from, RaftMessage message, LogIndex place, long round)
    {
        Invariant.Holds(message.Term < Node.Term, "Only a follower receives messages from the leader of its term.");
        Node.Send(from, new AppendRejected(Node.Term, round, TimeSpan.Zero, place, LogIndex.Zero, Term.Zero));
    }
}
