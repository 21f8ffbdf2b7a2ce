using Catga.Raft.Identity;
using Catga.Raft.Membership;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>Asks for votes in a new term (Raft §5.2).</summary>
internal sealed class Candidate(NodeState node, bool byTransfer) : Role(node)
{
    private readonly VoteTally _tally = new(node.Configuration);
    private TimeSpan _electionDeadline;

    public override RaftRole Name => RaftRole.Candidate;

    /// <summary>The only voter waits for its own disk and needs no deadline.</summary>
    public override TimeSpan Deadline => Node.IsOnlyVoter ? TimeSpan.MaxValue : _electionDeadline;

    public override Role Enter()
    {
        _electionDeadline = Node.DrawElectionDeadline(Node.Settings.ElectionTimeout);
        Node.EnterTerm(Node.DrawNextTerm(), votedFor: Node.Self);
        foreach (MemberId voter in Node.Configuration.Voters)
        {
            if (voter != Node.Self)
                Node.Send(voter, new VoteRequest(Node.Term, Node.Log.LastIndex, Node.Log.LastTerm, byTransfer));
        }

        return this;
    }

    /// <summary>Nobody has won. The node starts again with a pre-vote.</summary>
    public override Role OnDeadline() => new PreCandidate(Node);

    /// <summary>The node's own vote counts when it is durable, as every vote does.</summary>
    public override Role OnVotePersisted(Term term) => term == Node.Term ? Count(Node.Self) : this;

    public override Role OnVoteReply(MemberId from, VoteReply reply) =>
        reply.Granted && reply.Term == Node.Term ? Count(from) : this;

    private Role Count(MemberId voter)
    {
        _tally.Grant(voter);
        return _tally.HasQuorum ? new Leader(Node) : this;
    }
}
