using Catga.Raft.Identity;
using Catga.Raft.Invariants;
using Catga.Raft.Membership;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>
/// Asks whether it could win an election before it raises its term, so that a node that cannot win does not disturb the
/// others (dissertation §9.6).
/// </summary>
internal sealed class PreCandidate(NodeState node) : Role(node)
{
    private readonly VoteTally _tally = new(node.Configuration);
    private readonly VoteTally _contradictions = new(node.Configuration);
    private TimeSpan _electionDeadline;

    public override RaftRole Name => RaftRole.PreCandidate;

    public override TimeSpan Deadline => _electionDeadline;

    public override Role Enter()
    {
        _electionDeadline = Node.DrawElectionDeadline(Node.Settings.ElectionTimeout);
        Node.SetLeader(null);
        _tally.Grant(Node.Self);
        foreach (MemberId voter in Node.Configuration.Voters)
        {
            if (voter != Node.Self)
                Node.Send(voter, new PreVoteRequest(Node.Term, Node.Log.LastIndex, Node.Log.LastTerm));
        }

        return NextRole();
    }

    public override Role OnDeadline() => new PreCandidate(Node);

    public override Role OnPreVoteReply(MemberId from, PreVoteReply reply)
    {
        if (Node.Log.Contradicts(reply.Committed, reply.CommittedIn))
            _contradictions.Grant(from);
        else if (reply.Granted && reply.Candidacy == Node.Term.Next)
            _tally.Grant(from);

        // If this node became the leader, the others would have to remove committed entries.
        if (_contradictions.HasQuorum)
            throw new ReplacedEntriesException();
        return NextRole();
    }

    private Role NextRole() => _tally.HasQuorum ? new Candidate(Node, byTransfer: false) : this;
}
