using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Changes the members while this node is the leader. It makes the changes that were requested, and those that
/// <see cref="MembershipRepairPlanner"/> finds necessary, one at a time. Must be called on the event loop.
/// </summary>
internal sealed class MembershipRepairRunner(NodeServices services, Action<PendingRequest> refuse)
{
    private readonly List<(RequestedMembershipChange Request, PendingOperation Operation)> _requests = [];
    private bool _isUnderWay;
    private bool _wasLeader;
    private TimeSpan _nextAt;
    private MembershipChange? _refusedChange;

    /// <summary>The endpoints at which nodes are to be added.</summary>
    public IReadOnlyCollection<Uri> EndpointsToAdd =>
        [.. _requests.Select(waiting => waiting.Request).OfType<RequestedMembershipChange.Add>()
            .Select(add => add.Endpoint)];

    /// <summary>Returns true if the node has become or stopped being the leader since the last update.</summary>
    public bool HasRoleChanged(ConsensusRunner consensus) => consensus.Status.Role == RaftRole.Leader != _wasLeader;

    /// <summary>Proposes the next change if this node is the leader; otherwise rejects pending requests.</summary>
    public void Update(ConsensusRunner? consensus, bool leads, NodeMembershipCoordinator membership)
    {
        bool isLeader = consensus?.Status.Role == RaftRole.Leader;
        if (_wasLeader && !isLeader)
        {
            _isUnderWay = false;
            _nextAt = TimeSpan.Zero;
        }

        _wasLeader = isLeader;
        IReadOnlyCollection<PeerHello> connected = membership.KnownPeers.Connected;
        if (isLeader && leads)
            Update(consensus!, membership.Committed, membership.Self, connected, membership.KnownPeers.PossibleLeaders);
        else if (!isLeader && consensus is not null)
            RefuseOpen(consensus.Status.Configuration, membership.Committed, connected);
    }

    public void Add(ConsensusRunner? consensus, RequestedMembershipChange request, PendingOperation operation)
    {
        if (consensus?.Status.Role == RaftRole.Leader)
            _requests.Add((request, operation));
        else
            refuse(operation);
    }

    /// <summary>Completes all requests with the given method.</summary>
    public void Stop(Action<PendingRequest> answer)
    {
        foreach ((_, PendingOperation operation) in _requests)
            answer(operation);
        _requests.Clear();
        _isUnderWay = false;
        _nextAt = TimeSpan.Zero;
    }

    private void Update(
        ConsensusRunner consensus, ClusterConfiguration committed, PeerHello self,
        IReadOnlyCollection<PeerHello> connected, IReadOnlyCollection<MemberId> possibleLeaders)
    {
        TimeSpan now = services.Now;
        CompleteCommitted(committed, connected);
        if (_isUnderWay || now < _nextAt)
            return;

        ClusterConfiguration latest = consensus.Status.Configuration;
        MembershipChange? change =
            _requests.Select(waiting => waiting.Request.ChangeFor(latest)).FirstOrDefault(due => due is not null)
            ?? MembershipRepairPlanner.NextChange(latest, self, connected, EndpointsToAdd, _refusedChange);
        if (change is null)
            return;

        // A cluster of only standby nodes would have no leader.
        if (change == new MembershipChange.Remove(self.Self) && !latest.Voters.Intersect(possibleLeaders).Any())
        {
            OnChangeEnded(change, latest, consensus.RefusalFor(RefusalReason.InvalidChange), now);
            return;
        }

        _isUnderWay = true;
        HostLog.ChangeProposed(services.Logger, change);
        consensus.Change(
            new CallbackRequest(refusal => services.EventQueue.Post(() => OnChangeEnded(change, latest, refusal, now))),
            change);
    }

    /// <summary>Completes the requests whose changes are committed.</summary>
    private void CompleteCommitted(ClusterConfiguration committed, IReadOnlyCollection<PeerHello> connected)
    {
        foreach ((RequestedMembershipChange request, PendingOperation operation) in _requests)
        {
            if (request.IsFulfilledBy(committed, connected))
                operation.Succeed();
        }

        _requests.RemoveAll(waiting => waiting.Operation.IsAnswered);
    }

    /// <summary>
    /// Rejects the pending requests when this node is no longer the leader. Callers must ask the next one. Only
    /// requests whose changes are already in the log are kept until these are committed or replaced, because such a
    /// change may have ended the leadership.
    /// </summary>
    private void RefuseOpen(
        ClusterConfiguration latest, ClusterConfiguration committed, IReadOnlyCollection<PeerHello> connected)
    {
        CompleteCommitted(committed, connected);
        foreach ((RequestedMembershipChange request, PendingOperation operation) in _requests)
        {
            if (!request.IsFulfilledBy(latest, connected))
                refuse(operation);
        }

        _requests.RemoveAll(waiting => waiting.Operation.IsAnswered);
    }

    private void OnChangeEnded(
        MembershipChange change, ClusterConfiguration configuration, Refusal? refusal, TimeSpan askedAt)
    {
        _isUnderWay = false;
        _refusedChange = refusal is null ? null : change;
        if (refusal is null)
            return;

        _nextAt = askedAt + services.Options.ElectionTimeout;
        if (refusal.Reason is not (RefusalReason.InvalidChange or RefusalReason.WouldLoseQuorum))
            return;

        // Waiting cannot make this change possible (such as removing the last voter), so it is rejected immediately.
        foreach ((RequestedMembershipChange request, PendingOperation operation) in _requests)
        {
            if (request.ChangeFor(configuration) == change)
                operation.Refuse(refusal);
        }

        _requests.RemoveAll(waiting => waiting.Operation.IsAnswered);
    }
}
