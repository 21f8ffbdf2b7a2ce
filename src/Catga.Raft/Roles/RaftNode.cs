using Catga.Raft.Identity;
using Catga.Raft.Invariants;
using Catga.Raft.Log;
using Catga.Raft.Membership;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>A Raft node as a pure function: it takes an input and returns an ordered list of effects.</summary>
/// <remarks>
/// The same state and the same input always give the same effects. The class is not thread-safe. A step throws only if
/// an invariant is broken, and then the node must stop.
/// </remarks>
public sealed class RaftNode
{
    private readonly NodeState _node;
    private Role _role;
    private RaftStatus? _status;
    private TimeSpan _armedFor = TimeSpan.MaxValue;

    /// <summary>Creates a node from the state on its disk.</summary>
    /// <param name="self">The node and its incarnation.</param>
    /// <param name="settings">The timeouts and limits.</param>
    /// <param name="durable">The state on the disk.</param>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public RaftNode(MemberId self, RaftSettings settings, DurableState durable)
        : this(self, settings, durable, new RaftSafetyPolicy())
    {
    }

    internal RaftNode(MemberId self, RaftSettings settings, DurableState durable, RaftSafetyPolicy rules)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(durable);
        settings.Validate();
        _node = new NodeState(self, settings, durable, rules);
        _role = new Follower(_node);
        IsStandby = settings.IsStandby;
    }

    /// <summary>
    /// Overrides <see cref="RaftSettings.IsStandby"/>. A change takes effect with the next input that the node handles
    /// while it is not the leader.
    /// </summary>
    public bool IsStandby { get; set; }

    /// <summary>The current status.</summary>
    public RaftStatus Status => _status ??= new RaftStatus
    {
        Self = _node.Self,
        Role = _role.Name,
        Term = _node.Term,
        Leader = _node.Leader,
        LeaseUntil = _role.LeaseUntil,
        LastIndex = _node.Log.LastIndex,
        PersistedIndex = _node.Log.PersistedIndex,
        CommitIndex = _node.Log.CommitIndex,
        Configuration = _node.Configuration,
    };

    internal RaftLog Log => _node.Log;

    internal RaftRole Role => _role.Name;

    internal Term Term => _node.Term;

    internal TimeSpan? LeaseUntil => _role.LeaseUntil;

    internal bool LacksEntries => _node.LacksEntries;

    internal ClusterConfiguration Configuration => _node.Configuration;

    /// <summary>Handles an input.</summary>
    /// <param name="input">The input. Its time must not be before that of the previous input.</param>
    /// <returns>The effects to perform, in this order.</returns>
    /// <exception cref="BrokenInvariantException">An invariant is broken. The node must stop.</exception>
    public IReadOnlyList<RaftEffect> Step(RaftInput input)
    {
        ArgumentNullException.ThrowIfNull(input);
        _status = null;
        _node.BeginStep(input.At);
        Become(_role.BeforeInput());
        if (IsStandby != _node.Settings.IsStandby && _role is not Leader)
            _node.Settings = _node.Settings with { IsStandby = IsStandby };
        Handle(input);
        ArmTimer();
        return _node.EndStep();
    }

    private void Handle(RaftInput input)
    {
        switch (input)
        {
            case RaftInput.Started:
                _node.Start();
                Become(new Follower(_node));
                break;
            case RaftInput.TimerElapsed:
                _armedFor = TimeSpan.MaxValue;
                if (input.At >= _role.Deadline)
                    Become(_role.OnDeadline());
                break;
            case RaftInput.MessageReceived(_, MemberId from, RaftMessage message):
                Receive(from, message);
                break;
            case RaftInput.PeerConnected(_, MemberId peer):
                _role.OnPeerConnected(peer);
                break;
            case RaftInput.VotePersisted(_, Term term):
                Become(_role.OnVotePersisted(term));
                break;
            case RaftInput.EntriesPersisted(_, LogIndex index, Term term):
                _node.EntriesPersisted(index, term);
                Become(_role.OnEntriesPersisted());
                break;
            case RaftInput.Propose(_, IReadOnlyList<Proposal> proposals):
                Become(_role.OnPropose(proposals));
                break;
            case RaftInput.Read(_, long readId):
                _role.OnRead(readId);
                break;
            case RaftInput.TransferLeadership transfer:
                _role.OnTransfer(transfer);
                break;
            case RaftInput.ChangeMembership change:
                Become(_role.OnChangeMembership(change));
                break;
            case RaftInput.EntriesRead read:
                _role.OnEntriesRead(read);
                break;
            case RaftInput.SnapshotRead read:
                _role.OnSnapshotRead(read);
                break;
            case RaftInput.SnapshotTaken(_, LogIndex index):
                _role.OnSnapshotTaken(index);
                break;
        }
    }

    private void Receive(MemberId from, RaftMessage message)
    {
        // This check comes before the term is compared: a node that hears from a leader neither votes for others nor
        // adopts their terms (dissertation §4.2.3).
        if (message is VoteRequest { ByTransfer: false } && IsBoundToLeader)
            return;

        // Raft, figure 2, rules for all servers. A pre-vote refers to a term that no node has entered yet.
        if (message.Term > _node.Term && message is not PreVoteRequest)
            Become(new Follower(_node, message.Term));

        bool isFromLeader = message is AppendEntries or SnapshotChunk or Ping && message.Term == _node.Term;
        if (isFromLeader && _role is not Follower)
        {
            Invariant.Holds(_role is not Leader, "A term has at most one leader (Raft §5.2).");
            Become(new Follower(_node));
        }

        Become(message switch
        {
            PreVoteRequest request => _role.OnPreVoteRequest(from, request, IsBoundToLeader),
            PreVoteReply reply => _role.OnPreVoteReply(from, reply),
            VoteRequest request => _role.OnVoteRequest(from, request),
            VoteReply reply => _role.OnVoteReply(from, reply),
            Reminder acknowledgedPosition => _role.OnReminder(acknowledgedPosition),
            AppendEntries request => _role.OnAppendEntries(from, request),
            SnapshotChunk chunk => _role.OnSnapshotChunk(from, chunk),
            Ping ping => _role.OnPing(from, ping),
            LeaderReply reply when reply.Term == _node.Term => _role.OnLeaderReply(from, reply),
            ReadIndexRequest request when request.Term == _node.Term => _role.OnReadIndexRequest(from, request),
            ReadIndexReply reply when reply.Term == _node.Term => _role.OnReadIndexReply(reply),
            TimeoutNow request when request.Term == _node.Term => _role.OnTimeoutNow(),
            _ => _role,
        });
    }

    // A leader steps down when it has lost its quorum, not when another node starts an election.
    private bool IsBoundToLeader => _role is Leader || _node.Rules.IsBoundToLeader(_node);

    private void Become(Role next)
    {
        while (next != _role)
        {
            _role.Leave();
            _role = next;
            next = _role.Enter();
        }
    }

    private void ArmTimer()
    {
        // If the timer elapses too early, the node only checks its deadline. So the timer is set again only when it
        // must elapse earlier, and not for every heartbeat.
        if (_role.Deadline >= _armedFor)
            return;

        _armedFor = _role.Deadline;
        _node.Perform(new RaftEffect.ArmTimer(_armedFor));
    }
}
