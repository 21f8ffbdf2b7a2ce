using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Raft.Messages;
using Catga.Raft.Reads;
using Catga.Raft.Replication;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>Follows a leader. If it hears from none for too long, it starts a pre-vote (Raft §5.2).</summary>
internal sealed class Follower(NodeState node, Term? newTerm = null) : Role(node)
{
    private const int StandbyWaitTimeouts = 10;

    private readonly ForwardedReads _reads = new(node);
    private TimeSpan _electionDeadline;

    public override RaftRole Name => RaftRole.Follower;

    /// <summary>
    /// The only voter does not have to wait for other candidates. A standby node leaves the election to them, unless
    /// one of them needs its entries or there is no leader for a long time.
    /// </summary>
    public override TimeSpan Deadline =>
        !Node.MayCampaign ? TimeSpan.MaxValue
        : Node.IsOnlyVoter ? Node.PromisedUntil
        : Node.Settings.IsStandby && Node.Successor is null
            ? _electionDeadline + (StandbyWaitTimeouts * Node.Settings.ElectionTimeout)
            : _electionDeadline;

    public override Role Enter()
    {
        if (newTerm is { } term)
            Node.EnterTerm(term, votedFor: null);
        _electionDeadline = Node.DrawElectionDeadline(Node.Settings.ElectionTimeout);
        return this;
    }

    public override void Leave() => _reads.RefuseAll();

    public override Role OnDeadline() => new PreCandidate(Node);

    public override Role OnAppendEntries(MemberId from, AppendEntries request)
    {
        if (request.Term < Node.Term)
            return base.OnAppendEntries(from, request);

        Hear(from);
        if (request.Entries.Count == 0 && Node.DiskSilentSince is not null)
            Node.Send(from, new PingReply(Node.Term, request.Round, Node.Promise));
        if (!FollowerLogAppender.TryFit(Node, request))
        {
            Node.Send(from, Rejection(request));
            return this;
        }

        // Only these entries are known to match. Later ones in the log may be from an older leader (Raft §5.3).
        LogIndex matched = request.PreviousIndex + request.Entries.Count;
        Node.Send(from, new AppendAccepted(Node.Term, request.Round, Node.Promise, matched));
        Node.CommitTo(LogIndex.Min(request.CommitIndex, matched));
        return this;
    }

    public override Role OnSnapshotChunk(MemberId from, SnapshotChunk chunk)
    {
        if (chunk.Term < Node.Term)
            return base.OnSnapshotChunk(from, chunk);

        Hear(from);
        Node.Send(from, SnapshotReceiver.Take(Node, chunk));
        return this;
    }

    public override Role OnPing(MemberId from, Ping ping)
    {
        if (ping.Term < Node.Term)
            return base.OnPing(from, ping);

        Hear(from);
        Node.Send(from, new PingReply(Node.Term, ping.Round, Node.Promise));
        return this;
    }

    /// <summary>The leader has asked this node to take over, so no pre-vote is needed (dissertation §3.10).</summary>
    public override Role OnTimeoutNow() =>
        Node.MayCampaign && !Node.Settings.IsStandby ? new Candidate(Node, byTransfer: true) : this;

    public override void OnRead(long readId)
    {
        if (Node.Rules.MayFollowerReadLocally)
            Node.AwaitApplied(readId, Node.Log.CommitIndex);
        else if (Node.Leader is not { } leader)
            Node.Refuse(readId, RefusalReason.NotLeader);
        else if (!_reads.TryForward(readId, leader))
            Node.Refuse(readId, RefusalReason.Busy);
    }

    public override Role OnReadIndexReply(ReadIndexReply reply)
    {
        _reads.Answered(reply);
        return this;
    }

    private void Hear(MemberId leader)
    {
        Node.LeaderHeard(leader);
        _electionDeadline = Node.DrawElectionDeadline(Node.Promise);
        _reads.RefuseOverdue();
    }

    /// <summary>Reports the last index that may still match, so that the leader can skip a whole term.</summary>
    private AppendRejected Rejection(AppendEntries request)
    {
        LogIndex hint = Node.Log.LastAtMost(request.PreviousIndex, request.PreviousTerm);
        return new AppendRejected(
            Node.Term,
            request.Round,
            Node.Promise,
            request.PreviousIndex,
            hint,
            Node.Log.TermAt(hint) ?? Term.Zero);
    }
}

/// <summary>Adds the leader's entries to a follower's log (Raft §5.3).</summary>
internal static class FollowerLogAppender
{
    /// <summary>Adds the new entries. Returns false if the entry before them does not match.</summary>
    public static bool TryFit(NodeState node, AppendEntries request)
    {
        RaftLog log = node.Log;
        if (!log.Contains(request.PreviousIndex, request.PreviousTerm))
            return false;

        int known = 0;
        while (known < request.Entries.Count && node.Rules.IsInLogAlready(log, request.Entries[known]))
            known++;
        if (known == request.Entries.Count)
            return true;

        LogIndex firstNew = request.Entries[known].Index;
        if (firstNew <= log.LastIndex)
        {
            log.TruncateFrom(firstNew);
            node.Perform(new RaftEffect.TruncateSuffix(firstNew));
        }

        LogEntry[] added = new LogEntry[request.Entries.Count - known];
        for (int i = 0; i < added.Length; i++)
        {
            added[i] = request.Entries[known + i];
            log.Append(added[i]);
        }

        node.Persist(added);
        return true;
    }
}
