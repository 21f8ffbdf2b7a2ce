using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.Leadership;

/// <summary>
/// Hands leadership over. It first stops admitting commands, tells background tasks to finish, and waits for the work
/// that is still running.
/// </summary>
internal sealed class LeadershipHandOver(
    IClusterEngine engine,
    OwnLeadershipTracker tracker,
    DrainedNodes drained,
    ChangeSignal changed,
    TimeSpan longest,
    TimeProvider clock,
    ILogger logger)
{
    public async ValueTask<CatgaResult<Unit>> RunAsync(string? successor, CancellationToken cancellationToken)
    {
        if (engine.Leadership is not null
            && !drained.ChooseSuccessor(successor, engine.Status).TryGetValue(out successor, out CatgaError? conflict))
        {
            return conflict;
        }

        if (tracker.BeginToEnd() is not { } leadershipTerm)
        {
            return engine.Leadership is null
                ? ClusterErrors.NotLeader(engine.Status.LeaderEndpoint)
                : CatgaError.Unavailable("Leadership is already being handed over.");
        }

        bool isHandedOver = false;
        try
        {
            changed.Fire();
            LeadershipLog.HandingOver(logger, successor ?? "another node");
            leadershipTerm.Work.TimeToFinish = longest;
            await leadershipTerm.Work.EndAsync().ConfigureAwait(false);
            await AwaitAsync(leadershipTerm.Work, cancellationToken).ConfigureAwait(false);
            CatgaError? refusal = await engine.StepDownAsync(successor, cancellationToken).ConfigureAwait(false);
            isHandedOver = refusal is null;
            return refusal is null ? CatgaResult.Success() : refusal;
        }
        finally
        {
            if (!isHandedOver)
            {
                await tracker.ResumeAsync(leadershipTerm).ConfigureAwait(false);
                changed.Fire();
            }
        }
    }

    // Work that does not end in time is cancelled when this node stops leading.
    private async Task AwaitAsync(InFlightWorkTracker work, CancellationToken cancellationToken)
    {
        try
        {
            await work.WhenIdleAsync().WaitAsync(longest, clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LeadershipLog.WorkGoesOn(logger, longest);
        }
    }
}

/// <summary>Hands leadership over before the node stops, so that the cluster has a new leader immediately.</summary>
internal sealed class HandOverOnStop(
    IClusterCoordinator coordinator, ILogger<HandOverOnStop> logger, IEnumerable<IShutdownHandOverParticipant> keys,
    IOptions<HostOptions>? host = null, IClusterEngine? engine = null)
    : LifecycleService
{
    // At this stage, the node is still connected to the others and still serves requests.
    public override async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await RefreshMembersAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(keys.Select(each => each.HandOverAsync(cancellationToken))).ConfigureAwait(false);

        ClusterStatus status = coordinator.Status;
        bool canBeReplaced = coordinator.Members.Any(
            member => member.Role == MemberRole.Voter && member.NodeId != status.NodeId);
        if (!status.IsSelf || !canBeReplaced)
            return;

        try
        {
            CatgaResult<Unit> handedOver =
                await coordinator.HandOverAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            if (!handedOver.IsSuccess)
                LeadershipLog.StopsAsLeader(logger, handedOver.Error.Message);
            else if (coordinator.Members.Any(IsRunningWorker))
                await WaitForWorkersAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LeadershipLog.StopsAsLeader(logger, "the shutdown timeout expired");
        }
        catch (Exception failure)
        {
            // The other nodes elect a leader without a hand-over. An exception would make the whole shutdown fail.
            LeadershipLog.StopsAsLeader(logger, failure.Message);
        }
    }

    private static bool IsRunningWorker(ClusterMember member) =>
        member is { IsHealthy: true, Endpoint: RaftClusterConfiguration.NoEndpoint };

    // A node that has just started can be the only successor, and may already send commands to this one.
    private async Task RefreshMembersAsync(CancellationToken cancellationToken)
    {
        if (engine is not IPollsMembers members)
            return;

        using TimeLimit limit = new(ShutdownBudget.ForOtherProcesses(host?.Value), BootClock.Best, cancellationToken);
        await members.RefreshMembersAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // This node cannot tell a worker without a server that it stops. The application's clock may never advance.
    private async Task WaitForWorkersAsync(CancellationToken cancellationToken) =>
        await Task.Delay(ShutdownBudget.ForOtherProcesses(host?.Value), BootClock.Best, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
