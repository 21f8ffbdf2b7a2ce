using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Control;

/// <summary>Drains and resumes this node.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class NodeDrain(
    IClusterEngine engine,
    IClusterCoordinator coordinator,
    IClusterMessenger messenger,
    IBatchedLockClient locks,
    DrainedNodes drained,
    IHostApplicationLifetime lifetime,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    ILogger<NodeDrain> logger,
    KeyedTaskHost? taskHost = null)
    : IRequestHandler<ChangeNode>, IRequestHandler<ReportDrain>, IRequestHandler<ConfirmService>, IDisposable
{
    private readonly SemaphoreSlim _changeLock = new(1);
    private readonly LogThrottle _logThrottle = new(clock);
    private Task? _watchTask;
    private volatile bool _isLeaving;

    public ValueTask<CatgaResult<Unit>> HandleAsync(ConfirmService request, CancellationToken cancellationToken) =>
        new(_isLeaving || drained.IncludesSelf ? CatgaError.Conflict("This node is drained.") : CatgaResult.Success());

    public ValueTask<CatgaResult<Unit>> HandleAsync(ReportDrain request, CancellationToken cancellationToken)
    {
        drained.Report(request.Node, request.IsDrained);
        return new(CatgaResult.Success());
    }

    // The change must not stop halfway if its caller disconnects, or inherit the context of the caller.
    public async ValueTask<CatgaResult<Unit>> HandleAsync(ChangeNode request, CancellationToken cancellationToken)
    {
        Task<CatgaError?> change;
        using (ExecutionContext.SuppressFlow())
            change = Task.Run(() => ChangeAsync(request.IsDrained, lifetime.ApplicationStopping), cancellationToken);
        return await change.WaitAsync(cancellationToken).ConfigureAwait(false) is { } error ? error : Unit.Value;
    }

    public void Dispose() => _changeLock.Dispose();

    private async Task<CatgaError?> ChangeAsync(bool isDrained, CancellationToken cancellationToken)
    {
        await _changeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (!isDrained)
            {
                taskHost?.Resume();
                await SetAsync(isDrained: false, cancellationToken).ConfigureAwait(false);
                return null;
            }

            // Each node sets this before it asks the others. So two drains cannot both rely on each other's node.
            _isLeaving = true;
            return await FindConflictAsync(cancellationToken).ConfigureAwait(false)
                ?? await DrainAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _isLeaving = false;
            _changeLock.Release();
        }
    }

    private async Task<bool> IsAnotherNodeStayingAsync(CancellationToken cancellationToken)
    {
        EngineStatus status = engine.Status;
        foreach (string node in status.Members
            .Where(member => member.Role == MemberRole.Voter && member.NodeId != status.NodeId)
            .OrderByDescending(member => member.NodeId == status.LeaderNodeId)
            .Select(member => member.NodeId).OfType<string>())
        {
            if (await ConfirmAsync(node, cancellationToken).ConfigureAwait(false) is null)
                return true;
        }

        return false;
    }

    // The locks still list a node that is being drained. A node that gets no messages cannot be drained, so it stays.
    private async Task<bool> IsAnyStayingAsync(IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        IReadOnlyList<ClusterMember> members = engine.Status.Members;
        foreach (string node in nodes.OrderByDescending(
            node => members.Any(member => member.NodeId == node && member.IsHealthy)))
        {
            if (await ConfirmAsync(node, cancellationToken).ConfigureAwait(false) != CatgaErrorCodes.Conflict)
                return true;
        }

        return false;
    }

    /// <summary>Asks a node whether it stays in service, and returns the error code; null if it does.</summary>
    private async Task<string?> ConfirmAsync(string node, CancellationToken cancellationToken) =>
        (await messenger.SendToNodeAsync(node, new ConfirmService(), cancellationToken).ConfigureAwait(false))
        .Result.Error?.Code;

    private async Task<CatgaError?> FindConflictAsync(CancellationToken cancellationToken)
    {
        string self = engine.Status.NodeId;
        if ((engine.OngoingLeadership is not null && !drained.HasSuccessor(engine.Status))
            || !await IsAnotherNodeStayingAsync(cancellationToken).ConfigureAwait(false))
        {
            return CatgaError.Conflict($"{self} was not drained, because no other node can lead, or stays in service.");
        }

        if (taskHost?.Tasks.Where(task => task.Runs.Count > 0 || task.Keys?.Count > 0).ToArray() is not [_, ..] tasks)
            return null;
        if (!(await locks.ReadAsync(cancellationToken).ConfigureAwait(false))
            .TryGetValue(out KeyHoldersSnapshot? snapshot, out CatgaError? error))
        {
            return Array.Exists(tasks, task => task.Runs.Count > 0) ? error : null;
        }

        foreach (KeyedTaskCoordinator task in tasks)
        {
            // Even if this node has no keys yet, another node may be handing its keys over to it.
            string name = task.Definition.Name;
            SortedSet<string> nodes = snapshot.Tasks.GetValueOrDefault(name)?.Nodes ?? [];
            if ((task.Runs.Count > 0 || nodes.Contains(self))
                && !await IsAnyStayingAsync(nodes.Where(node => node != self), cancellationToken).ConfigureAwait(false))
            {
                // A new leader may not know the other nodes yet.
                return snapshot.IsInGracePeriod
                    ? CatgaError.Unavailable("The leader has just changed. Try again in a few seconds.")
                    : CatgaError.Conflict($"{self} was not drained, because no other node runs {name}.");
            }
        }

        return null;
    }

    // Keys go first, because a new leader grants no locks during its grace period.
    private async Task<CatgaError?> DrainAsync(CancellationToken cancellationToken)
    {
        await SetAsync(isDrained: true, cancellationToken).ConfigureAwait(false);
        _watchTask ??= new RestartingTaskRunner(
            DrainedNodes.ReportInterval, (failure, _) => ControlLog.ReportFailed(logger, failure), clock)
            .RunAsync(ReportAndResignAsync, cancellationToken);
        if (taskHost is not null)
        {
            using TimeLimit limit = new(cluster.Value.HandOverTimeout, clock, cancellationToken);
            await taskHost.DrainAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await ResignAsync(cancellationToken).ConfigureAwait(false) is { } refusal
            ? CatgaError.Unavailable($"The node is drained, but still leads. It will retry. {refusal.Message}")
            : taskHost?.Tasks.Any(task => task.Runs.Count > 0) == true
                ? CatgaError.Unavailable("The node is drained, but still has keys. They move when their tasks end.")
                : null;
    }

    private async Task SetAsync(bool isDrained, CancellationToken cancellationToken)
    {
        if (drained.IncludesSelf == isDrained)
            return;

        drained.IncludesSelf = isDrained;
        if (isDrained)
            ControlLog.Drained(logger);
        else
            ControlLog.Resumed(logger);
        await ReportAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task ReportAsync(CancellationToken cancellationToken)
    {
        bool isDrained = drained.IncludesSelf;
        (engine as IAvoidsLeadership)?.AvoidLeadership(isDrained);
        if (engine.Status is not { LeaderNodeId: { } leader, NodeId: var self } || leader == self)
            return;

        using TimeLimit limit = new(DrainedNodes.ReportInterval, clock, cancellationToken);
        Task sending = messenger.SendToNodeAsync(leader, new ReportDrain(self, isDrained), limit.Token).AsTask();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<CatgaError?> ResignAsync(CancellationToken cancellationToken)
    {
        if (!coordinator.IsLeader)
            return null;

        CatgaError? error = (await coordinator.HandOverAsync(null, cancellationToken).ConfigureAwait(false)).Error;
        return error?.Code == ClusterErrorCodes.NotLeader ? null : error;
    }

    // Some engines can elect a drained node, and each new leader must learn which nodes are drained.
    private async Task ReportAndResignAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(DrainedNodes.ReportInterval, clock);
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
        {
            await _changeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                if (!drained.IncludesSelf)
                    continue;
                await ReportAsync(cancellationToken).ConfigureAwait(false);

                // Each hand-over attempt restarts the leader's tasks, so try only if there is a successor.
                if (drained.HasSuccessor(engine.Status)
                    && await ResignAsync(cancellationToken).ConfigureAwait(false) is { } refusal
                    && _logThrottle.ShouldLog(nameof(ResignAsync), refusal.Message))
                {
                    ControlLog.StillLeads(logger, refusal.Message);
                }
            }
            finally
            {
                _changeLock.Release();
            }
        }
    }
}
