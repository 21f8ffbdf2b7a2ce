using Catga.Cluster.Engines;

namespace Catga.Cluster.Leases;

/// <summary>
/// Runs the election on one node: it monitors whether the leader still renews its lease, and takes over when the
/// renewals stop.
/// </summary>
/// <remarks>
/// The node sends one statement in each iteration, and one more with <see cref="QuickTakeover"/> or while it has
/// granted locks.
/// </remarks>
internal sealed class LeaseLeaderElector
{
    // A silent node's record is deleted after this many lease durations, which is one minute by default.
    private const int LeasesUntilForgotten = 6;

    private readonly ILeaseStore _store;
    private readonly LeaseAcquisitionPolicy _policy;
    private readonly TimeProvider _clock;
    private readonly LeaseTracker _tracker;
    private readonly LeaderLease _leader;
    private readonly NodeLease _ownLease;
    private readonly QuickTakeover? _quick;
    private readonly DatabaseCopyGuard _copy;
    private readonly Action _onChanged;
    private readonly FifoLock _gate = new();
    private EngineStatus _status;
    private EngineLeadership? _reportedLeadership;
    private bool _hasAnnounced;
    private TimeSpan _ineligibleUntil = TimeSpan.MinValue;
    private (LeaseRecord? Lease, TimeSpan Since)? _leftToOthers;

    /// <summary>
    /// Creates the node, which does nothing until it is called. It calls <paramref name="changed"/> when the status or
    /// the leadership has changed.
    /// </summary>
    public LeaseLeaderElector(ILeaseStore store, LeaseAcquisitionPolicy policy, TimeProvider clock, Action changed)
    {
        _store = store;
        _policy = policy;
        _clock = clock;
        _onChanged = changed;
        _tracker = new LeaseTracker(clock);
        _leader = new LeaderLease(store, policy, _tracker, clock);
        _ownLease = new NodeLease(store, policy, _tracker, clock);
        _quick = policy.Self.SessionLock is not null && store is ISessionLocks locks ? new(locks, clock) : null;
        _copy = new DatabaseCopyGuard(policy.Self, store as ISessionLocks, _tracker);
        _status = EngineStatusFactory.Create(policy.Self, _tracker, _ownLease, _copy, held: null, former: null);
    }

    /// <summary>Whether this process listens on the address of the node.</summary>
    public bool IsListening { get; set; }

    /// <summary>Whether no other process of this machine can listen on that address too.</summary>
    public bool OwnsAddress { get; set; } = true;

    /// <summary>Whether the process is stopping, so that the node must not become the leader.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Whether an operator has drained the node, so that it must not become the leader.</summary>
    public bool IsDrained { get; set; }

    /// <summary>Whether the other nodes reject this one, so that it leads only if none of them does.</summary>
    public bool IsRejected { get; set; }

    public LeaseRenewalGaps RenewalGaps => _leader.RenewalGaps;

    public TermHistory TermHistory => _leader.TermHistory;

    public EngineStatus Status => Volatile.Read(ref _status);

    public EngineLeadership? Leadership => _leader.Leadership;

    /// <summary>How long this node leads without another renewal; infinite when it does not lead.</summary>
    public TimeSpan TimeLeft => _leader.TimeLeft;

    /// <summary>Another process that has the name of this node; null when there is none.</summary>
    public NodeDescription? DuplicateNode => _ownLease.DuplicateNode;

    private bool CanLead => _ownLease.IsHeld && !IsStopping && _policy.Self.Role == MemberRole.Voter
        && Now >= _ineligibleUntil && !IsDrained && !_tracker.HasDeletedLeader;

    // A process that takes this node's lease while this one runs is a duplicate, and not a predecessor.
    private bool ReplacesFormerProcess => IsListening && OwnsAddress && !_ownLease.WasTaken;

    private IEnumerable<NodeDescription> Successors => _tracker.Records
        .Where(record => record.IsHeld && record.Name != LeaseRecord.Leader && !_tracker.HasExpired(record))
        .Select(record => record.Node)
        .OfType<NodeDescription>()
        .Where(node => node.Role == MemberRole.Voter && node.NodeId != _policy.Self.NodeId);

    private TimeSpan Now => _clock.GetElapsedTime(0);

    /// <summary>Runs one iteration of the election, which renews a lease or reads the leases.</summary>
    /// <returns>False if the node only renewed its own lease, and so did not check the leader's.</returns>
    public async Task<bool> PollAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(DoNextAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (_quick is not null && !cancellationToken.IsCancellationRequested)
        {
            await RunAsync(EndIfCutOffAsync, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Confirms with the store, rather than the clock, that this node is the leader.</summary>
    /// <param name="needsVersion">Whether the caller needs its own version. Otherwise, it can share a renewal.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The leadership with the version of its lease; null when this node does not lead.</returns>
    public Task<(EngineLeadership Leadership, long Version)?> ProveAsync(
        bool needsVersion, CancellationToken cancellationToken)
    {
        TimeSpan asked = Now;
        return RunAsync<(EngineLeadership, long)?>(
            async limited =>
            {
                bool isProved = (!needsVersion && _leader.RenewedAt > asked)
                    || await _leader.TryRenewAsync(limited).ConfigureAwait(false);
                return isProved && _leader is { Leadership: { } leadership, Record: { } record }
                    ? (leadership, record.Version)
                    : null;
            },
            cancellationToken);
    }

    /// <inheritdoc cref="IExtendsLocksDuringElection.ConfirmSilenceAsync"/>
    public Task<TimeSpan?> ConfirmSilenceAsync(CancellationToken cancellationToken) => RunAsync(
        async limited =>
        {
            LeaseRecord? before = _tracker.Find(LeaseRecord.Leader);
            TimeSpan unchangedFor = _tracker.UnchangedFor(LeaseRecord.Leader);
            _tracker.Update(await _store.ReadAsync(limited).ConfigureAwait(false));

            // The same instance is returned for as long as a lease is unchanged.
            return before is not null && ReferenceEquals(before, _tracker.Find(LeaseRecord.Leader))
                && before.Node?.NodeId != _policy.Self.NodeId
                    ? LeaseRenewalGaps.Confirm(before, unchangedFor, _tracker.LeaderKnownFor)
                    : null;
        },
        cancellationToken);

    /// <summary>Reads the leases, and updates the status.</summary>
    public Task<bool> ReadAsync(CancellationToken cancellationToken) => RunAsync(
        async limited =>
        {
            _tracker.Update(await _store.ReadAsync(limited).ConfigureAwait(false));
            await _copy.VerifyAsync(limited).ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    /// <summary>Ends the leadership, and lets other nodes take over.</summary>
    /// <param name="successor">The name of the next leader; null for any node.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Null when this node no longer leads; otherwise the reason.</returns>
    public Task<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken) => RunAsync(
        async limited =>
        {
            if (Leadership is null)
                return ClusterErrors.NotLeader(Status.LeaderEndpoint);

            // Read the leases again, because this node may not know all running nodes yet.
            _tracker.Update(await _store.ReadAsync(limited).ConfigureAwait(false));
            NodeDescription? next = Successors.FirstOrDefault(node => successor is null || node.NodeId == successor);
            if (next is null)
            {
                return successor is null
                    ? CatgaError.Unavailable("No other node is running, so leadership was not handed over.")
                    : CatgaError.Invalid($"{successor} is not running or cannot lead, so it did not take over.");
            }

            _ineligibleUntil = Now + _policy.TimeForSuccessor;
            await _leader.ReleaseAsync(successor is null ? null : next, limited).ConfigureAwait(false);
            return (CatgaError?)null;
        },
        cancellationToken);

    /// <summary>Ends a term, but does not release the lease, because the work of the leader can still run.</summary>
    /// <returns>Whether the store still had the lease of this term.</returns>
    public Task<bool> EndIfHeldAsync(long term, CancellationToken cancellationToken) => RunAsync(
        async limited =>
        {
            if (_leader.Record?.Epoch != term || !await _leader.TryRenewAsync(limited).ConfigureAwait(false))
                return false;
            await _leader.EndAsync().ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    /// <summary>Removes a node from the list of members.</summary>
    /// <returns>Whether the list no longer contains the node; null when this node does not lead.</returns>
    public Task<bool?> RemoveAsync(string nodeId, CancellationToken cancellationToken) => RunAsync<bool?>(
        async limited =>
        {
            if (!await _leader.TryRenewAsync(limited).ConfigureAwait(false))
                return null;
            _tracker.Update(await _store.ReadAsync(limited).ConfigureAwait(false));
            return _tracker.Find(LeaseRecord.NodePrefix + nodeId) is not { IsHeld: true } found
                || await _store.TryChangeAsync(
                    found, found with { Version = found.Version + 1, Holder = "" }, limited).ConfigureAwait(false);
        },
        cancellationToken);

    /// <summary>Gives up all leases, so that the others need not wait for their end.</summary>
    public Task LeaveAsync(CancellationToken cancellationToken) => RunAsync(
        async limited =>
        {
            await _leader.ReleaseAsync(successor: null, limited).ConfigureAwait(false);
            await _ownLease.RemoveAsync(limited).ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    private async Task<bool> DoNextAsync(CancellationToken cancellationToken)
    {
        bool leads = _leader.Record is not null;
        bool holdsSessionLock =
            !leads || _quick is null || await _quick.TryHoldSessionLockAsync(cancellationToken).ConfigureAwait(false);
        bool renewsOften = RenewalGaps.HasLocks && LeaseRenewalGaps.Renewal < _policy.Renewal;
        if (leads && (!holdsSessionLock
            || IsDue(Now - _leader.RenewedAt, renewsOften ? LeaseRenewalGaps.Renewal : _policy.Renewal)))
        {
            await _leader.TryRenewAsync(cancellationToken).ConfigureAwait(false);

            // A leader that renews in every iteration must also read the leases.
            if (holdsSessionLock && !renewsOften)
                return true;
        }

        // Never renew twice in a row: with the long backoff after failures, this node would never read again.
        _hasAnnounced = !_hasAnnounced && _ownLease.IsHeld && IsDue(_ownLease.Age, _policy.HeartbeatInterval);
        if (_hasAnnounced)
            await _ownLease.RenewAsync(cancellationToken).ConfigureAwait(false);
        else
            await PollLeasesAsync(cancellationToken).ConfigureAwait(false);
        return leads || !_hasAnnounced;
    }

    // The store has failed. If other nodes may conclude that this one has exited, it must step down before they do.
    private async Task<bool> EndIfCutOffAsync(CancellationToken cancellationToken)
    {
        _quick!.Forget();
        if (_leader.Record is not null
            && await _quick.IsCutOffAsync(_leader.RenewedAt, Successors, cancellationToken).ConfigureAwait(false))
        {
            await _leader.EndAsync().ConfigureAwait(false);
        }

        return true;
    }

    private async Task PollLeasesAsync(CancellationToken cancellationToken)
    {
        _tracker.Update(await _store.ReadAsync(cancellationToken).ConfigureAwait(false));
        await _copy.VerifyAsync(cancellationToken).ConfigureAwait(false);
        await _ownLease.CheckAsync(ReplacesFormerProcess, cancellationToken).ConfigureAwait(false);
        LeaseRecord? leader = _tracker.Find(LeaseRecord.Leader);
        if (_leader.Record is { } held)
        {
            if (leader?.Holder != held.Holder)
                await _leader.EndAsync().ConfigureAwait(false);
            else if (_ownLease.IsRemoved)
                await _leader.ReleaseAsync(successor: null, cancellationToken).ConfigureAwait(false);
            else
                await ForgetNodesAsync(cancellationToken).ConfigureAwait(false);
        }
        else if (CanLead && (_policy.MayTake(_tracker, leader, ReplacesFormerProcess)
            || (_quick is not null && await _quick.HasEndedAsync(leader, cancellationToken).ConfigureAwait(false))))
        {
            if (IsRejected && LeavesToOthers(leader))
                return;
            if (!IsListening
                && await ClosedPortElectionGate.IsDueAsync(_policy.Self, leader, Successors, _clock, cancellationToken)
                    .ConfigureAwait(false))
            {
                return;
            }

            // If another node was faster, this one follows it from now on.
            if (!await _leader.TryTakeAsync(cancellationToken).ConfigureAwait(false))
                _tracker.Update(await _store.ReadAsync(cancellationToken).ConfigureAwait(false));
        }
    }

    // The same instance is returned for as long as a lease is unchanged.
    private bool LeavesToOthers(LeaseRecord? available)
    {
        if (_leftToOthers is not { } left || !ReferenceEquals(left.Lease, available))
            _leftToOthers = left = (available, Now);
        return Now - left.Since < _policy.TimeForSuccessor && Successors.Any();
    }

    private async Task ForgetNodesAsync(CancellationToken cancellationToken)
    {
        LeaseRecord? silent = _tracker.Records.FirstOrDefault(record =>
            record.Name != LeaseRecord.Leader && _tracker.HasExpired(record, LeasesUntilForgotten));
        if (silent is not null)
            await _store.TryChangeAsync(silent, next: null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Runs one operation at a time, with a timeout, because an unresponsive store must never delay a renewal for long.
    /// </summary>
    private async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        TaskCompletionSource lockHandle = await _gate.EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_leader.Record is not null && Leadership is null)
                await _leader.EndAsync().ConfigureAwait(false);
            TimeSpan longest = _leader.Record is not null && TimeLeft < _policy.Renewal ? TimeLeft : _policy.Renewal;
            using CancellationTokenSource limit = new(longest, _clock);
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
            try
            {
                return await work(either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
            {
                throw new TimeoutException("The request timed out.", late);
            }
        }
        finally
        {
            if (_leader.Record is not null && Leadership is null)
                await _leader.EndAsync().ConfigureAwait(false);
            bool isNews = UpdateStatus();
            lockHandle.SetResult();
            if (isNews)
                _onChanged();
        }
    }

    /// <summary>Updates the status.</summary>
    /// <returns>Whether the status or the leadership has changed.</returns>
    private bool UpdateStatus()
    {
        EngineStatus next =
            EngineStatusFactory.Create(_policy.Self, _tracker, _ownLease, _copy, _leader.Record, _status);
        EngineLeadership? leadership = Leadership;
        if (ReferenceEquals(next, _status) && leadership == _reportedLeadership)
            return false;
        _reportedLeadership = leadership;
        Volatile.Write(ref _status, next);
        return true;
    }

    // Iterations do not start at exact times, so anything due within half an iteration counts as due.
    private bool IsDue(TimeSpan age, TimeSpan interval) => age >= interval - (_policy.PollInterval / 2);
}
