using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Raft.Membership;
using Catga.Raft.Messages;
using Catga.Raft.Reads;
using Catga.Raft.Replication;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>
/// Appends entries to the log and replicates them (Raft §5.3). It becomes active when an entry of its term is
/// committed. It steps down when its quorum may elect another leader, or when its own disk is unresponsive
/// (dissertation §6.2).
/// </summary>
internal sealed class Leader : Role
{
    private readonly FollowerSet _followers;
    private readonly Replicator _replicator;
    private readonly HeartbeatRoundTracker _rounds = new();
    private readonly Lease _lease;
    private readonly LeaderReads _reads;
    private LogIndex _firstOfTerm;
    private bool _isAnnounced;
    private bool _hasResigned;
    private TimeSpan _nextHeartbeat;
    private LeadershipTransfer? _transfer;

    public Leader(NodeState node)
        : base(node)
    {
        _followers = new FollowerSet(node.Self);
        _replicator = new Replicator(node, _rounds);
        _lease = new Lease(node, _followers);
        _reads = new LeaderReads(node, _rounds);
    }

    public override RaftRole Name => RaftRole.Leader;

    public override TimeSpan Deadline
    {
        get
        {
            TimeSpan deadline = _lease.StepsDownAt < _nextHeartbeat ? _lease.StepsDownAt : _nextHeartbeat;
            return _transfer?.Deadline < deadline ? _transfer.Deadline : deadline;
        }
    }

    public override TimeSpan? LeaseUntil => _isAnnounced && !_hasResigned ? _lease.Until : null;

    /// <summary>Starts with an empty entry, which also commits earlier entries (Raft §5.4.2 and §8).</summary>
    public override Role Enter()
    {
        Adopt(Node.Configuration);
        if (Node.Settings.IsStandby)
            (_hasResigned, _transfer) = (true, LeadershipTransfer.OfStandby(Node));
        _firstOfTerm = Node.Log.LastIndex.Next;
        BeginRound(); // The empty entry is the first message to all followers.
        Append([new LogEntry { Index = _firstOfTerm, Term = Node.Term, Kind = EntryKind.NoOp }]);
        return this;
    }

    public override void Leave()
    {
        foreach (FollowerProgress follower in _followers.All)
            Node.RecordAcknowledged(follower.Member, follower.Match);

        // The node was alive, but its quorum did not hear it in time. The next leader may be just as late.
        if (_transfer is null)
            Node.SentHeartbeatLate(Node.LongestPromise);
        Resign();
        Node.SetLeader(null);
        _reads.RefuseAll();
        _transfer?.End(Node);
        Node.Successor = null;
    }

    public override Role BeforeInput() => Node.Now >= _lease.StepsDownAt ? new Follower(Node) : this;

    public override Role OnDeadline()
    {
        if (_transfer is { } transfer && Node.Now >= transfer.Deadline && !transfer.TryExtend(Node, _followers))
        {
            // The target can start its election whenever the message arrives, so this node cannot hold a lease again.
            if (transfer.HasToldTarget || Node.Settings.IsStandby)
                return new Follower(Node);

            transfer.End(Node);
            _transfer = null;
        }

        if (Node.Now >= _nextHeartbeat)
        {
            Node.SentHeartbeatLate(Node.Now - _nextHeartbeat);
            OpenRound();
        }

        return this;
    }

    public override Role OnPropose(IReadOnlyList<Proposal> proposals)
    {
        List<LogEntry> entries = ProposalIntake.Take(Node, proposals, isHandingOver: _transfer is not null);
        if (entries.Count > 0)
            Append(entries);
        return this;
    }

    public override void OnRead(long readId)
    {
        if (Node.Settings.LeaseReads && LeaseUntil is { } until && Node.Rules.IsLeaseValid(until, Node.Now))
            Node.AwaitApplied(readId, Node.Log.CommitIndex);
        else if (!_reads.TryAdd(new PendingRead(readId, Requester: null, ReadIndex)))
            Node.Refuse(readId, RefusalReason.Busy);
        AfterReads();
    }

    public override Role OnReadIndexRequest(MemberId from, ReadIndexRequest request)
    {
        _reads.TryAdd(new PendingRead(request.ReadId, from, ReadIndex));
        AfterReads();
        return this;
    }

    /// <summary>The follower may have restarted with an older disk, so it must report its entries again.</summary>
    public override void OnPeerConnected(MemberId peer)
    {
        FollowerProgress? follower = _followers.Find(peer);
        if (follower is not null)
            Node.RecordAcknowledged(peer, follower.Match);
        base.OnPeerConnected(peer);
        if (follower is null)
            return;

        follower.RestartProbing();
        _replicator.Heartbeat(follower);
    }

    public override Role OnLeaderReply(MemberId from, LeaderReply reply)
    {
        if (_followers.Find(from) is not { } follower)
            return this;

        if (_rounds.OpenedAt(reply.Round) is { } openedAt)
            follower.Answered(reply.Round, openedAt, reply.Promise);
        _replicator.Answered(follower, reply);

        long confirmed = _followers.ReachedByQuorum(static one => one.AnsweredRound, _rounds.Current);
        _rounds.ForgetBefore(confirmed);
        _reads.Confirm(confirmed);
        AfterReads();
        return AdvanceCommit();
    }

    public override Role OnEntriesPersisted() => AdvanceCommit();

    public override void OnTransfer(RaftInput.TransferLeadership request)
    {
        RefusalReason? refusal = request.Target == Node.Self || !Node.Configuration.IsVoter(request.Target)
            ? RefusalReason.InvalidChange
            : _transfer is null ? null : RefusalReason.HandingOver;
        if (refusal is { } reason)
        {
            Node.Refuse(request.Id, reason);
            return;
        }

        _transfer = new LeadershipTransfer(request.Id, request.Target, Node.Now + Node.Promise);
        AdvanceTransfer();
    }

    public override Role OnChangeMembership(RaftInput.ChangeMembership request)
    {
        if (MembershipChangeValidator.ReasonToRefuse(Node, _followers, request.Change, _transfer is not null)
            is { } reason)
        {
            Node.Refuse(request.Id, reason);
            return this;
        }

        LogEntry entry = new()
        {
            Index = Node.Log.LastIndex.Next,
            Term = Node.Term,
            Kind = EntryKind.Configuration,
            Configuration = Node.Rules.Change(Node.Configuration, request.Change),
        };
        Node.Perform(new RaftEffect.Accepted(request.Id, entry.Index, entry.Term));
        Append([entry]);
        return this;
    }

    public override void OnEntriesRead(RaftInput.EntriesRead read)
    {
        if (_followers.Find(read.For) is { } follower)
            _replicator.Continue(follower, read);
    }

    public override void OnSnapshotRead(RaftInput.SnapshotRead read)
    {
        if (_followers.Find(read.For) is { } follower)
            _replicator.Continue(follower, read);
    }

    /// <summary>
    /// Keeps the entries that followers need while they gain on the log. Otherwise, a transfer that takes longer than
    /// the time between two snapshots would never end. The log can grow by at most what such a follower has received.
    /// </summary>
    public override void OnSnapshotTaken(LogIndex index)
    {
        LogIndex keepsAfter = index;
        foreach (FollowerProgress follower in _followers.All)
        {
            if (follower.IsGaining && follower.Position >= Node.Log.Start)
                keepsAfter = LogIndex.Min(keepsAfter, follower.Position);
        }

        Node.Compact(index, keepsAfter);
    }

    /// <summary>
    /// The entry that a read must wait for. Only from the first entry of its own term on does a leader know what is
    /// committed (dissertation §6.4).
    /// </summary>
    private LogIndex ReadIndex => LogIndex.Max(Node.Log.CommitIndex, _firstOfTerm);

    /// <summary>
    /// The messages are listed before the leader's own write, so that followers and the leader write at the same time
    /// (dissertation §10.2.1).
    /// </summary>
    private void Append(IReadOnlyList<LogEntry> entries)
    {
        long bytes = 0;
        foreach (LogEntry entry in entries)
        {
            Node.Log.Append(entry);
            bytes += entry.SizeBytes;
            if (entry.Configuration is { } configuration)
                Adopt(configuration);
        }

        foreach (FollowerProgress follower in _followers.All)
        {
            follower.FallBehind(bytes);
            _replicator.Send(follower);
        }

        Node.Persist(entries);
    }

    private void Adopt(ClusterConfiguration configuration) =>
        _followers.Adopt(configuration, member => new FollowerProgress(member, Node.Log.LastIndex.Next, Node.Settings));

    private Role AdvanceCommit()
    {
        if (CommitIndexCalculator.Next(Node, _followers) is { } index)
        {
            Node.CommitTo(index);

            // A leader that is not a member of the committed configuration steps down (dissertation §4.2.2).
            if (!Node.IsVoter && Node.Log.Configurations.LatestIndex <= index)
                return new Follower(Node);
        }

        // After a pause, old replies can commit the first entry although the quorum may have elected another leader.
        if (!_isAnnounced && !_hasResigned && Node.Log.CommitIndex >= _firstOfTerm && Node.Now < _lease.Until)
            Announce();

        AdvanceTransfer();
        return this;
    }

    private void Announce()
    {
        _isAnnounced = true;
        Node.SetLeader(Node.Self);
        Node.Perform(new RaftEffect.BecameLeader(Node.Term));
    }

    /// <summary>
    /// The leader gives up its lease before it asks the target to take over. The order of the effects makes the
    /// transfer safe (dissertation §3.10).
    /// </summary>
    private void AdvanceTransfer()
    {
        if (_transfer?.IsDue(Node, _followers) != true)
            return;

        if (!Node.Rules.MayKeepLeaseInTransfer)
            Resign();
        _transfer.TellTarget(Node);
    }

    private void Resign()
    {
        if (_isAnnounced && !_hasResigned)
            Node.Perform(new RaftEffect.LostLeadership(Node.Term));
        _hasResigned = true;
    }

    private void BeginRound()
    {
        _rounds.Open(Node.Now);
        _nextHeartbeat = Node.Now + Node.Settings.HeartbeatInterval;
    }

    private void OpenRound()
    {
        BeginRound();
        foreach (FollowerProgress follower in _followers.All)
            _replicator.Heartbeat(follower);
    }

    /// <summary>Opens a round for reads that arrived after the last one. All waiting reads share it.</summary>
    private void AfterReads()
    {
        if (_reads.WantsRound(_followers.ReachedByQuorum(static one => one.AnsweredRound, _rounds.Current)))
            OpenRound();
        _reads.Confirm(_followers.ReachedByQuorum(static one => one.AnsweredRound, _rounds.Current));
    }
}
