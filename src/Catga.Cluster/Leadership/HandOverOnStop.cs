using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.Leadership;

/// <summary>Hands leadership over before the node stops, so that the cluster has a new leader immediately.</summary>
internal sealed class HandOverOnStop(
    IClusterCoordinator coordinator, ILogger<HandOverOnStop> logger, IEnumerable<IShutdownHandOverParticipant> keys,
    IOptions<HostOptions>? host = null, IClusterEngine? engine = null)
    : LifecycleService
{
    // At this stage, the node is still connected to the others and still serves requests.
    public override async Task StoppingAsync(CancellationToken cancellationToken)
    {
        long start = BootClock.Best.GetTimestamp();
        await RefreshMembersAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(keys.Select(each => each.HandOverAsync(cancellationToken))).ConfigureAwait(false);

        ClusterStatus status = coordinator.Status;
        bool canBeReplaced = coordinator.Members.Any(
            member => member.Role == MemberRole.Voter && member.NodeId != status.NodeId);
        if (status.OngoingTerm is null || !canBeReplaced)
            return;

        try
        {
            TimeSpan longest = ShutdownBudget.ForLeaderWork(host?.Value, BootClock.Best.GetElapsedTime(start));
            CatgaResult<Unit> handedOver = coordinator is ClusterCoordinator own
                ? await own.HandOverForShutdownAsync(longest, cancellationToken).ConfigureAwait(false)
                : await coordinator.HandOverAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            if (!handedOver.IsSuccess)
                LeadershipLog.StopsAsLeader(logger, handedOver.Error.Message);
            else if (coordinator.Members.Any(IsRunningWorker))
                await WaitForWorkersAsync(cancellationToken).ConfigureAwait(false);
            else if (engine is IAwaitsSuccessor resigned)
                await WaitForSuccessorAsync(resigned, cancellationToken).ConfigureAwait(false);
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

    // The requests that this node has accepted still need the address of a leader after its server has closed.
    private async Task WaitForSuccessorAsync(IAwaitsSuccessor resigned, CancellationToken cancellationToken) =>
        await resigned.Succession
            .WaitAsync(ShutdownBudget.ForOtherProcesses(host?.Value), BootClock.Best, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    // This node cannot tell a worker without a server that it stops. The application's clock may never advance.
    private async Task WaitForWorkersAsync(CancellationToken cancellationToken) =>
        await Task.Delay(ShutdownBudget.ForOtherProcesses(host?.Value), BootClock.Best, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
