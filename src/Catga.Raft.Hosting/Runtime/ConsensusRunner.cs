using System.Security.Cryptography;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Roles;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Runs the consensus algorithm and performs its effects. Must be called on the event loop.</summary>
internal sealed class ConsensusRunner : IDriverEnvironment
{
    // When replication takes longer than this, the next round starts before the previous one is committed.
    private static readonly TimeSpan MaxRoundTime = TimeSpan.FromMilliseconds(4);

    private readonly NodeServices _services;
    private readonly Applier _applier;
    private readonly LeadershipLease _lease;
    private readonly RaftDriver _driver;
    private readonly LagTracker _lag;
    private readonly Dictionary<long, PendingRequest> _waitingRequests = [];
    private readonly Dictionary<MemberId, LogIndex> _matches = [];
    private LogIndex _roundEnd;
    private TimeSpan _roundBegan;
    private long _nextId;
    private TimeSpan _now;
    private Term? _leads;
    private Term? _announcedTerm;
    private bool _isRetired;

    /// <summary>Creates the runner from the state on the disk. Consensus starts with <see cref="Begin"/>.</summary>
    public ConsensusRunner(
        NodeServices services, Applier applier, LeadershipLease lease, MemberId self, DurableState durable)
    {
        _services = services;
        _applier = applier;
        _lease = lease;
        _lag = new LagTracker(services);
        _driver = new RaftDriver(new RaftNode(self, services.Settings(), durable), this);
        Status = _driver.Node.Status;
        _now = services.Now;

        // The upper bits are random, so that no id is used again after a restart or by another node.
        _nextId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & 0x7FFF_FFFF_0000_0000;
    }

    public RaftStatus Status { get; private set; }

    /// <inheritdoc cref="LagTracker.EntriesBehind"/>
    public long EntriesBehind => _lag.EntriesBehind;

    /// <summary>The time when the consensus timer elapses.</summary>
    public TimeSpan TimerAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>A more precise rejection reason than "not the leader"; null if there is none.</summary>
    public RefusalReason? PhaseReason { get; set; }

    /// <summary>
    /// True while new proposals are held back to be sent as a batch: while the leader's disk is busy, and for a short
    /// time until the previous round is committed. A round costs the same for one entry as for many.
    /// </summary>
    public bool IsBatchingProposals => _leads is not null && (_driver.IsStoring || IsRoundUnderWay);

    /// <summary>The latest time at which batching ends; null if only a completed disk write can end it.</summary>
    public TimeSpan? BatchesUntil => _leads is not null && IsRoundUnderWay ? _roundBegan + MaxRoundTime : null;

    private bool IsRoundUnderWay =>
        _driver.Node.Status.CommitIndex < _roundEnd && _services.Now < _roundBegan + MaxRoundTime;

    TimeSpan IDriverEnvironment.Now => ReadClock();

    public void Begin() => Take(new RaftInput.Started(ReadClock()));

    public void Receive(MemberId from, RaftMessage message)
    {
        if (message is AppendAccepted accepted)
            _matches[from] = LogIndex.Max(accepted.MatchIndex, _matches.GetValueOrDefault(from));
        Take(new RaftInput.MessageReceived(ReadClock(), from, message));
        if (message is AppendEntries append && _driver.Node.Status is var status && append.Term == status.Term)
            _lag.OnLeaderHeard(append, status.LastIndex);
        else if (message is Ping ping)
            _lag.OnPing(ping);
    }

    public void OnPeerConnected(MemberId peer) => Take(new RaftInput.PeerConnected(ReadClock(), peer));

    public void Propose(List<PendingProposal> proposals)
    {
        List<Proposal> taken = new(proposals.Count);
        foreach (PendingProposal proposal in proposals)
        {
            if (!TryRefuse(proposal) && proposal.TryTake())
                taken.Add(new Proposal(Register(proposal), proposal.Command) { IsNoOp = proposal.IsNoOp });
        }

        if (taken.Count == 0)
            return;
        Take(new RaftInput.Propose(ReadClock(), taken));
        (_roundBegan, _roundEnd) = (_now, _driver.Node.Status.LastIndex);
    }

    public void Read(PendingRequest request)
    {
        if (!TryRefuse(request))
            Take(new RaftInput.Read(ReadClock(), Register(request)));
    }

    public void Change(PendingRequest request, MembershipChange change)
    {
        if (!TryRefuse(request))
            Take(new RaftInput.ChangeMembership(ReadClock(), Register(request), change));
    }

    /// <summary>Transfers leadership to the given voter, or to the candidate with the most complete log.</summary>
    public void Transfer(PendingRequest request, NodeId? target, IReadOnlyCollection<MemberId> candidates)
    {
        MemberId? voter = (
            from one in Status.Configuration.Voters
            where candidates.Contains(one) && (target is null || one.Node == target)
            orderby _matches.GetValueOrDefault(one) descending
            select (MemberId?)one).FirstOrDefault();
        if (TryRefuse(request))
            return;
        if (voter is { } to)
            Take(new RaftInput.TransferLeadership(ReadClock(), Register(request), to));
        else
            request.Refuse(RefusalFor(
                Status.Role == RaftRole.Leader ? RefusalReason.InvalidChange : RefusalReason.NotLeader));
    }

    /// <summary>Makes the node a standby node, or restores its configured role.</summary>
    public void AvoidLeadership(bool avoids)
    {
        _driver.Node.IsStandby = avoids || _services.Options.IsStandby || _services.Options.IsObserver;
        Take(new RaftInput.TimerElapsed(ReadClock())); // The node sets its timer again.
    }

    public void SnapshotTaken(LogIndex index) => Take(new RaftInput.SnapshotTaken(ReadClock(), index));

    public void Tick()
    {
        if (ReadClock() < TimerAt)
            return;

        TimerAt = TimeSpan.MaxValue;
        Take(new RaftInput.TimerElapsed(_now));
    }

    /// <summary>Publishes the status and the lease after an iteration of the event loop.</summary>
    public void Publish()
    {
        Status = _driver.Node.Status;
        _lag.Update(Status);
        bool leads = Status.Role == RaftRole.Leader && Status.Term == _announcedTerm && !_isRetired;
        _lease.Renew(Status.Term, leads ? Status.LeaseUntil : null);
    }

    /// <summary>Stops accepting and sending messages, and completes all waiting requests as unknown.</summary>
    public void Retire()
    {
        _isRetired = true;
        _announcedTerm = null;
        _lease.Lose();
        CompleteAllUnknown();
    }

    /// <summary>Completes all waiting requests as unknown, because this node will not learn their outcome.</summary>
    public void CompleteAllUnknown()
    {
        foreach (PendingRequest request in _waitingRequests.Values)
            request.CompleteUnknown();
        _waitingRequests.Clear();
        _services.ApplyThread.Post(_applier.CompleteAllUnknown);
    }

    /// <summary>Creates a <c>Refusal</c> that contains what this node knows about the leader.</summary>
    public Refusal RefusalFor(RefusalReason reason)
    {
        RaftStatus status = _driver.Node.Status;
        RefusalReason told = reason == RefusalReason.NotLeader ? PhaseReason ?? reason : reason;
        return new Refusal(told, status.Leader?.Node, status.Term);
    }

    void IDriverEnvironment.ArmTimer(TimeSpan at) => TimerAt = at;

    void IDriverEnvironment.Store(IReadOnlyList<RaftEffect> batch) => _services.Disk.Post(() => Store(batch));

    void IDriverEnvironment.Send(MemberId to, RaftMessage message)
    {
        if (_isRetired)
            return;

        _services.Metrics.RecordSent(to, message);
        _services.Transport.Send(to, message);
    }

    void IDriverEnvironment.ReadEntries(RaftEffect.ReadEntries read) => _services.Disk.Post(() =>
    {
        IReadOnlyList<LogEntry> entries = _services.Storage.ReadEntries(read.From, read.MaxEntries, read.MaxBytes);
        _services.EventQueue.Post(() => Take(new RaftInput.EntriesRead(ReadClock(), read.For, entries)));
    });

    void IDriverEnvironment.ReadSnapshot(RaftEffect.ReadSnapshot read) => _services.Disk.Post(() =>
    {
        SnapshotPiece piece = _services.Storage.ReadSnapshot(read.SnapshotIndex, read.Offset, read.MaxBytes);
        _services.EventQueue.Post(() => Take(new RaftInput.SnapshotRead(
            ReadClock(), read.For, piece.Point, piece.Offset, piece.Content, piece.IsLast)));
    });

    void IDriverEnvironment.Handle(RaftEffect effect)
    {
        switch (effect)
        {
            case RaftEffect.Apply(IReadOnlyList<LogEntry> entries):
                _applier.BeginToApply(entries);
                break;
            case RaftEffect.Accepted(long id, LogIndex index, Term term)
                when _waitingRequests.Remove(id, out PendingRequest? request):
                _services.ApplyThread.Post(() => _applier.Await(request, index, term));
                break;
            case RaftEffect.ReadReady(long id) when _waitingRequests.Remove(id, out PendingRequest? request):
                _services.ApplyThread.Post(() => _applier.Ready(request));
                break;
            case RaftEffect.Refused(long id, RefusalReason reason, _)
                when _waitingRequests.Remove(id, out PendingRequest? request):
                request.Refuse(RefusalFor(reason));
                break;
            case RaftEffect.TransferEnded(long id, bool handedOver)
                when _waitingRequests.Remove(id, out PendingRequest? request):
                if (handedOver)
                    request.Done(LogIndex.Zero, Term.Zero, result: null);
                else
                    request.Refuse(RefusalFor(RefusalReason.NotCaughtUp));
                break;
            case RaftEffect.FoundOutdated found:
                HostLog.StateIsOutdated(_services.Logger, found.Acknowledged.Index.Value, found.Last.Index.Value);
                break;
            case RaftEffect.BecameLeader(Term term):
                // All earlier entries are applied first, so that an active leader has seen all that is committed.
                _services.ApplyThread.Post(() => _services.EventQueue.Post(() => Announce(term)));
                break;
            case RaftEffect.LostLeadership:
                // The lease ends before this node sends anything that allows another one to become the leader.
                _announcedTerm = null;
                _lease.Lose();
                break;
        }
    }

    private void Announce(Term term)
    {
        if (!_isRetired && _driver.Node.Status is { Role: RaftRole.Leader, LeaseUntil: not null } status
            && status.Term == term)
            _announcedTerm = term;
    }

    private void Take(RaftInput input)
    {
        if (_isRetired)
            return;

        _driver.Take(input);
        FollowRole();
    }

    private void Store(IReadOnlyList<RaftEffect> batch)
    {
        foreach (RaftEffect effect in batch)
            _services.Storage.Write(effect);
        _services.Storage.Sync();
        foreach (RaftEffect effect in batch)
        {
            if (effect is not RaftEffect.InstallSnapshot)
                continue;

            // The snapshot is passed on before the driver continues, so it comes before all later entries.
            (SnapshotPoint point, Stream content) = _services.Storage.OpenSnapshot();
            HostLog.SnapshotInstalled(_services.Logger, point.Index.Value);
            _services.ApplyThread.Post(() => _applier.Begin(point, content));
        }

        _services.EventQueue.Perform(() =>
        {
            if (_isRetired)
                return;
            _driver.OnStored();
            FollowRole();
        });
    }

    /// <summary>Completes the requests of a term whose leadership was lost, and resets follower progress.</summary>
    private void FollowRole()
    {
        Term? leads = _driver.Node.Status is { Role: RaftRole.Leader } status ? status.Term : null;
        if (_leads is { } former && leads != former)
            _services.ApplyThread.Post(() => _applier.OnLeadershipLost(former));
        if (leads != _leads)
            _matches.Clear();
        _leads = leads;
    }

    private bool TryRefuse(PendingRequest request)
    {
        if (_isRetired)
            request.Refuse(new Refusal(RefusalReason.Stopped, Leader: null, Term.Zero));
        return _isRetired;
    }

    private long Register(PendingRequest request)
    {
        _waitingRequests.Add(_nextId, request);
        return _nextId++;
    }

    /// <summary>The time of the inputs must never decrease.</summary>
    private TimeSpan ReadClock()
    {
        TimeSpan now = _services.Now;
        _now = now > _now ? now : _now;
        return _now;
    }
}
