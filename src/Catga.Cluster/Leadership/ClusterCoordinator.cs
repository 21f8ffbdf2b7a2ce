using Catga.Cluster.Engines;
using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>Reports and controls leadership through this node's engine.</summary>
internal sealed class ClusterCoordinator : IClusterCoordinator, IListsSingletonTasks, IDisposable
{
    private readonly IClusterEngine _engine;
    private readonly OwnLeadershipTracker _tracker;
    private readonly CommandExecutor _executor;
    private readonly LeadershipEvents _events;
    private readonly LeadershipHandOver _handOver;
    private readonly TimeSpan _handOverTimeout;
    private readonly ChangeSignal _changed = new();
    private readonly LeaderChanges _leaderChanges;
    private readonly SingletonTaskNames _tasks;
    private readonly Lock _noting = new();
    private readonly IDisposable _subscription;

    public ClusterCoordinator(
        IClusterEngine engine,
        IClusterLocks locks,
        OwnLeadershipTracker tracker,
        DrainedNodes drained,
        CommandExecutor executor,
        LeaderChanges leaderChanges,
        SingletonTaskNames tasks,
        IOptions<RaftClusterConfiguration> cluster,
        TimeProvider clock,
        ILogger<ClusterCoordinator> logger)
    {
        _engine = engine;
        _tracker = tracker;
        _executor = executor;
        _leaderChanges = leaderChanges;
        _tasks = tasks;
        _events = new LeadershipEvents(logger);
        _handOver = new LeadershipHandOver(engine, tracker, drained, _changed, clock, logger);
        _handOverTimeout = cluster.Value.HandOverTimeout;
        tracker.Unfit += new UnfitLeaderHandOver(this, clock, logger).Begin;
        Locks = locks;
        _subscription = engine.OnChanged(OnStatusChanged);
    }

    public event Action<bool>? LeadershipChanged
    {
        add => _events.Add(value);
        remove => _events.Remove(value);
    }

    public string NodeId => _engine.Status.NodeId;

    public bool IsLeader => _tracker.Current is not null;

    public CancellationToken LeadershipToken =>
        (_tracker.IsEnding ? null : _tracker.Ongoing)?.Lost ?? new CancellationToken(canceled: true);

    public IClusterLocks Locks { get; }

    public IReadOnlyList<ClusterMember> Members => _engine.Status.Members;

    public ClusterStatus Status
    {
        get
        {
            // The leadership is read first. If the status says that this node leads, that was true when the call began.
            LeadershipTerm? leadershipTerm = _tracker.Current;
            return ViewOf(_engine.Status, leadershipTerm, _tracker.IsEnding);
        }
    }

    public async ValueTask<LeadershipTerm> WaitForLeadershipAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // The signal is read first, so that a change after the next line is not missed.
            Task changed = _changed.Next;
            if (_tracker.Current is { } leadershipTerm)
                return leadershipTerm;
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask<ClusterStatus> WaitForLeaderAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Task changed = _changed.Next;
            ClusterStatus view = Status;
            if (view.LeaderEndpoint is not null)
                return view;

            // A failed node will never learn of a leader, and waiting requests would only delay its shutdown.
            if (_engine.Status.HasFailed)
                throw new OperationCanceledException("This node is stopping because of a fatal error.");
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask<LeadershipTerm?> ConfirmLeadershipAsync(CancellationToken cancellationToken = default)
    {
        EngineLeadership? confirmed = await _engine.ConfirmLeadershipAsync(cancellationToken).ConfigureAwait(false);
        return confirmed is { } leadership ? _tracker.Find(leadership) : null;
    }

    public async ValueTask<CatgaResult<T>> ExecuteIfLeaderAsync<T>(
        Func<LeadershipTerm, CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        if ((_tracker.Current ?? await ConfirmLateRenewalAsync(cancellationToken).ConfigureAwait(false))
            is not { } leadershipTerm)
        {
            return ClusterErrors.NotLeader(Status.LeaderEndpoint);
        }

        CommandContext context = new() { CommandId = Guid.CreateVersion7(), Timeout = Timeout.InfiniteTimeSpan };
        LeaderWork? begun = leadershipTerm.Scope?.BeginWork(leadershipTerm, "the delegate of ExecuteIfLeaderAsync");
        try
        {
            CommandOutcome<T> outcome = await _executor
                .RunAsync(new(context, messageType: null, leadershipTerm), work, leadershipTerm, cancellationToken)
                .ConfigureAwait(false);
            return outcome.End == CommandOutcomeKind.NothingDone
                ? ClusterErrors.NotLeader(Status.LeaderEndpoint)
                : outcome.Result;
        }
        finally
        {
            begun?.End();
        }
    }

    public ValueTask<CatgaResult<Unit>> HandOverAsync(
        string? nodeId = null, CancellationToken cancellationToken = default) =>
        _handOver.RunAsync(nodeId, _handOverTimeout, cancellationToken);

    /// <summary>Hands leadership over because this node shuts down. Its work has a limited time to finish.</summary>
    public ValueTask<CatgaResult<Unit>> HandOverForShutdownAsync(TimeSpan longest, CancellationToken cancellationToken)
    {
        _tracker.Ongoing?.EndsForShutdown = true;
        return _handOver.RunAsync(successor: null, longest, cancellationToken);
    }

    public void AddSingletonTask(string name) => _tasks.Add(name);

    public void Dispose() => _subscription.Dispose();

    private ValueTask<LeadershipTerm?> ConfirmLateRenewalAsync(CancellationToken cancellationToken) =>
        Status.UnconfirmedTerm is null ? default : ConfirmLeadershipAsync(cancellationToken);

    private void OnStatusChanged()
    {
        lock (_noting)
        {
            _tracker.Update();
            _events.Tell(_engine.OngoingLeadership);
            _leaderChanges.OnStatusChanged(_engine.Status);
        }

        _changed.Fire();
    }

    private ClusterStatus ViewOf(EngineStatus status, LeadershipTerm? leadershipTerm, bool isEnding)
    {
        bool followsOther = leadershipTerm is null && status.Role == ClusterRole.Follower
            && status.LeaderNodeId is { } leader && leader != status.NodeId;
        return new ClusterStatus
        {
            NodeId = status.NodeId,
            Role = leadershipTerm is not null ? ClusterRole.Leader
                : status.Role == ClusterRole.Leader ? ClusterRole.Candidate
                : status.Role,
            Term = leadershipTerm?.Term ?? status.Term,
            LeaderNodeId = leadershipTerm is not null ? status.NodeId : followsOther ? status.LeaderNodeId : null,
            LeaderEndpoint = leadershipTerm is not null ? status.Endpoint : followsOther ? status.LeaderEndpoint : null,
            HasQuorum = leadershipTerm is not null || followsOther || isEnding,
            HasLostQuorum = leadershipTerm is null && !isEnding && status.Role == ClusterRole.Leader,
            IsStateLost = status.IsStateLost,
            MissingMembers = status.Problem ?? DescribeMissing(status),
            IsStarting = status.LeaderNodeId is null && !_leaderChanges.HasKnownLeader,
            CommitIndex = status.CommitIndex,
            LeadershipTerm = leadershipTerm,
            OngoingTerm = leadershipTerm ?? _tracker.Ongoing,
        };
    }

    // Without a term, the cluster is not formed yet.
    private static string? DescribeMissing(EngineStatus status)
    {
        if (status.Term > 0)
            return null;
        string missing = string.Join(
            ", ", status.Members.Where(member => !member.IsHealthy).Select(member => member.Endpoint));
        return missing.Length == 0
            ? null
            : "This node has not joined a cluster yet. A new cluster needs all members for its first startup. Missing: "
                + $"{missing}.";
    }
}
