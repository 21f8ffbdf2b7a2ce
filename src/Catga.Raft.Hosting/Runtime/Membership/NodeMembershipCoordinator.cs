using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Brings a node into a cluster, starts consensus, and repairs the membership while the node leads. Must be called on
/// the event loop, except for <see cref="Self"/>, <see cref="AppliedIndex"/> and <see cref="Stop"/>.
/// </summary>
internal sealed class NodeMembershipCoordinator
{
    private readonly NodeServices _services;
    private readonly LeadershipLease _lease;
    private readonly KnownIncarnations _incarnations;
    private readonly MembershipRepairRunner _repair;
    private readonly PeerConnectionPlanner _peers;
    private readonly Applier _applier;
    private readonly ClusterFormationStateMachine _formation;
    private readonly RemovedMemberNotifier _removedMembers;
    private readonly JoinRequestResponder _joinRequests;
    private StoredIdentity _identity;
    private PeerHello _self;
    private PendingOperation? _reformRequest;
    private bool _isBeginning;
    private bool _wasMember;

    public NodeMembershipCoordinator(
        NodeServices services, LeadershipLease lease, KnownIncarnations incarnations, StoredIdentity identity,
        PeerHello self)
    {
        _services = services;
        _lease = lease;
        _incarnations = incarnations;
        _identity = identity;
        _self = self;
        Phase = ClusterPhaseResolver.WithoutCluster(self, existing: null, incarnations: []);
        _repair = new MembershipRepairRunner(services, Refuse);
        _peers = new PeerConnectionPlanner(services.Transport, self);
        _removedMembers = new RemovedMemberNotifier(services, _peers, incarnations);
        _joinRequests = new JoinRequestResponder(services, KnownPeers);
        _formation = new ClusterFormationStateMachine(self);
        SnapshotTaker snapshots = new(
            services, index => services.EventQueue.Post(() => Consensus?.SnapshotTaken(index)));
        _applier = new Applier(services, snapshots, committed => services.EventQueue.Post(() => Commit(committed)));
    }

    /// <summary>Runs consensus; null before the node has a cluster.</summary>
    public ConsensusRunner? Consensus { get; private set; }

    /// <summary>The hello that this node sends. Can be read on any thread.</summary>
    public PeerHello Self => Volatile.Read(ref _self);

    public LogIndex AppliedIndex => _applier.AppliedIndex;

    public KnownPeers KnownPeers { get; } = new();

    public ClusterPhase Phase { get; private set; }

    /// <summary>The latest configuration of the cluster; empty if there is none.</summary>
    public ClusterConfiguration Configuration => Consensus?.Status.Configuration ?? ClusterConfiguration.Empty;

    /// <summary>The latest configuration that is committed and applied on this node.</summary>
    public ClusterConfiguration Committed { get; private set; } = ClusterConfiguration.Empty;

    /// <summary>Starts the node with the stored state of its cluster, if there is one.</summary>
    public void Begin(LoadedState? loaded)
    {
        _peers.Update(ClusterConfiguration.Empty, Committed, [], _services.Now);
        if (loaded is not null)
            StartConsensus(loaded);
        else if (!_self.JoinsExisting)
            TakeSteps(_formation.Begin());
        Update();
    }

    public void OnPeerConnected(PeerHello peer)
    {
        if (_incarnations.HasEnded(peer.Self))
            return;

        KnownPeers.OnPeerConnected(peer);
        Consensus?.OnPeerConnected(peer.Self);
        if (_identity.Founding is null)
            TakeSteps(_formation.Meet(peer));
        if (peer.Founding is { } theirs)
            MoveToNewCluster(theirs);
        if (_self.Founding is not { } founding)
            return;

        if (peer.Founding is null || peer.CommittedFeatureLevel < _self.CommittedFeatureLevel)
            Send(peer.Self, new FormationMessage.Formed(founding, _self.CommittedFeatureLevel));
        if (_removedMembers.Contains(peer.Self.Node) && !peer.AsksToJoin)
            Send(peer.Self, new FormationMessage.Removed());
    }

    public void OnMessage(MemberId from, FormationMessage message)
    {
        if (_incarnations.HasEnded(from))
            return;
        if (message is FormationMessage.Formed(Founding theirs, int level))
        {
            KnownPeers.Belongs(from, theirs, level);
            MoveToNewCluster(theirs);
        }

        if (message is FormationMessage.Members members)
            _joinRequests.Learn(members);
        else if (_identity.Founding is null)
            TakeSteps(_formation.Hear(from, message));
        else if (_self.Founding is not { } founding)
            return;
        else if (message is FormationMessage.Ready)
            Send(from, new FormationMessage.Formed(founding, _self.CommittedFeatureLevel));
        else if (message is FormationMessage.Formed && KnownPeers.FindConnected(from) is { } peer
                 && PeerCompatibilityCheck.Of(_self, peer) is { } reason)
            _services.Transport.Refuse(from, reason);
        else if (message is FormationMessage.Removed && ClusterPhaseResolver.IsMember(Configuration, from))
            _removedMembers.AddSelf(_self.Self.Node);
    }

    public void OnMessage(MemberId from, RaftMessage message)
    {
        if (_incarnations.HasEnded(from))
            return;
        Consensus?.Receive(from, message);
        if (Consensus is not null || _isBeginning)
            return;

        // Only a leader that has added this node sends it entries.
        if (message is AppendEntries or SnapshotChunk && KnownPeers.FindConnected(from)?.Founding is { } founding)
            AdoptFounding(founding);
    }

    /// <summary>Updates everything that depends on the current state and time.</summary>
    public void Update()
    {
        if (_identity.Founding is null)
            TakeSteps(_formation.Repeat());
        _joinRequests.Answer(Committed);
        if (_self.AsksToJoin && Consensus?.Status.Leader is not null
            && ClusterPhaseResolver.IsMember(Committed, _self.Self))
            Volatile.Write(ref _self, _self with { AsksToJoin = false });
        _repair.Update(Consensus, _lease.Current is not null, this);
        _peers.Update(
            Configuration, Committed, [.. _repair.EndpointsToAdd, .. _joinRequests.EndpointsFor(_self)], _services.Now);
        SetPhase();
        if (_services.Options.PersistentStatePath is null && Phase == ClusterPhase.StateLost && Consensus is not null
            && ClusterPhaseResolver.IsFirstSurvivor(_self, Configuration, KnownPeers.KnownIncarnations(_self.Self)))
        {
            Reform(new PendingOperation(RefusalReason.StateLost));
        }
    }

    public void Change(RequestedMembershipChange request, PendingOperation operation) =>
        _repair.Add(Consensus, request, operation);

    /// <summary>Forms a new cluster from the state of this node, if no quorum is left.</summary>
    public void Reform(PendingOperation operation)
    {
        if (Consensus is not { } consensus || Phase != ClusterPhase.StateLost
            || !consensus.Status.Configuration.IsVoter(_self.Self) || _self.Founding is not { } former || _isBeginning)
        {
            // Nodes without state form a cluster automatically, and a cluster with a quorum does not need this.
            operation.Refuse(new Refusal(RefusalReason.InvalidChange, Leader: null, Term.Zero));
            return;
        }

        RaftStatus last = consensus.Status;
        consensus.Retire();
        Consensus = null;
        _isBeginning = true;
        _reformRequest = operation;
        PeerHello[] newcomers = [.. KnownPeers.Newest.Where(peer => peer.Founding is null)];
        Founding founding =
            FoundingRecordFactory.AfterStateLoss(
                _self, newcomers, former.Id, (last.LastIndex, last.Term), _services.Date);
        HostLog.Reformed(_services.Logger, founding.Id.Value, former.Id.Value, last.LastIndex.Value);
        _identity = _identity with { Founding = founding };
        ClusterReformer.Begin(_services, _applier, last.LastIndex, _identity, StartConsensus);
    }

    public void Stop() => _applier.Stop();

    /// <summary>Rejects a request that only a leader can execute.</summary>
    public void Refuse(PendingRequest request) =>
        request.Refuse(Consensus?.RefusalFor(RefusalReason.NotLeader) ?? ClusterPhaseResolver.RefusalIn(Phase));

    /// <summary>Stops consensus, and completes all waiting requests as unknown.</summary>
    public void Retire(bool hasFailed)
    {
        Consensus?.Retire();
        _repair.Stop(request => request.CompleteUnknown());
        _reformRequest?.CompleteUnknown();
        if (hasFailed)
            Phase = ClusterPhase.Failed;
    }

    /// <summary>Publishes the results of an iteration of the event loop.</summary>
    public void Publish()
    {
        if (Consensus is not { } consensus)
            return;

        consensus.Publish();
        if (_repair.HasRoleChanged(consensus))
            Update();
        if (_reformRequest is { } operation && _lease.Current is not null)
        {
            operation.Succeed();
            _reformRequest = null;
        }
    }

    private void TakeSteps(IReadOnlyList<FormationStep> steps)
    {
        // The node stops before it agrees to a new cluster, so that the others cannot form one either.
        if (steps is not [] && UnusedNodeFolders.RefuseNewCluster(_services.Options) is { } refusal)
        {
            _services.Fail(refusal);
            return;
        }

        foreach (FormationStep step in steps)
        {
            if (step is FormationStep.Say(MemberId to, FormationMessage message))
                Send(to, message);
            else if (step is FormationStep.Found(Founding founding) && !_isBeginning)
                AdoptFounding(founding);
        }
    }

    /// <summary>Stores the founding, and then starts consensus. The node starts no other cluster after that.</summary>
    private void AdoptFounding(Founding founding)
    {
        _isBeginning = true;
        _identity = _identity with { Founding = founding };
        FoundingRecordWriter.SaveFounding(_services, _identity, StartConsensus);
    }

    /// <summary>Moves a node that was still being added to the cluster that replaces the former one.</summary>
    private void MoveToNewCluster(Founding theirs)
    {
        if (_self.Founding is not null || _isBeginning || _identity.Founding is not { } own || theirs.Former != own.Id)
            return;

        Term term = Consensus?.Status.Term ?? Term.Zero;
        Consensus?.Retire();
        (Consensus, _isBeginning, _identity) = (null, true, _identity with { Founding = theirs });
        FoundingRecordWriter.SaveNewFounding(_services, _identity, term, StartConsensus);
    }

    private void StartConsensus(LoadedState loaded)
    {
        (Founding founding, DurableState durable, Stream? content) = loaded;
        _isBeginning = false;
        _wasMember = loaded.WasMember(_identity.Self);
        SnapshotPoint start = durable.Snapshot;
        _services.ApplyThread.Post(() => _applier.Begin(start, content));
        Consensus = new ConsensusRunner(_services, _applier, _lease, _identity.Self, durable);
        HostLog.ClusterBegins(
            _services.Logger, founding.Id.Value, start.Index.Value, start.Term.Value, start.Configuration);
        if (_wasMember)
            UpdateHello(founding, start.Configuration.FeatureLevel);
        Consensus.Begin();
        Update();
    }

    private void Commit(ClusterConfiguration committed)
    {
        _removedMembers.Compare(Committed, committed);
        Committed = committed;
        HostLog.MembersChanged(_services.Logger, committed);

        // Before its membership is committed, the node may still have to move to another cluster.
        bool isNew = _self.Founding is null || committed.FeatureLevel > _self.CommittedFeatureLevel;
        if (isNew && ClusterPhaseResolver.IsMember(committed, _self.Self) && _identity.Founding is { } founding)
            UpdateHello(founding, committed.FeatureLevel);
        Update();
    }

    /// <summary>Updates this node's hello, and notifies the connected nodes.</summary>
    private void UpdateHello(Founding founding, int featureLevel)
    {
        Volatile.Write(ref _self, _self with { Founding = founding, CommittedFeatureLevel = featureLevel });
        foreach (MemberId peer in KnownPeers.ConnectedMembers)
            Send(peer, new FormationMessage.Formed(founding, featureLevel));
    }

    private void Send(MemberId to, FormationMessage message) => _services.Transport.Send(to, message);

    private void SetPhase()
    {
        ClusterPhase phase = CurrentPhase();
        if (Consensus is { } consensus)
            consensus.PhaseReason = ClusterPhaseResolver.RefusalReasonIn(phase);
        if (phase == Phase || Phase == ClusterPhase.Failed)
            return;
        Phase = phase;
        HostLog.PhaseChanged(_services.Logger, phase);
        if (phase == ClusterPhase.Removed)
            Consensus?.CompleteAllUnknown();
    }

    private ClusterPhase CurrentPhase()
    {
        IReadOnlyCollection<MemberId> incarnations = KnownPeers.KnownIncarnations(_self.Self);
        if (Consensus is null)
            return _reformRequest is not null ? ClusterPhase.StateLost
                : ClusterPhaseResolver.WithoutCluster(_self, _formation.ExistingCluster, incarnations);

        bool isMember = ClusterPhaseResolver.IsStillMember(Configuration, Committed, _self.Self);
        _wasMember |= isMember;
        return isMember && !_removedMembers.Contains(_self.Self.Node)
            ? SurvivingVoters.IsLost(Configuration, incarnations) ? ClusterPhase.StateLost : ClusterPhase.Member
            : _wasMember ? ClusterPhase.Removed : ClusterPhase.Joining;
    }
}
