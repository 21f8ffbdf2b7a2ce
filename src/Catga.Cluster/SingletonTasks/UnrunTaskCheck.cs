using System.Diagnostics;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Leadership;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Asks each new leader whether it has this process's singleton tasks. If not, offers to lead.</summary>
/// <remarks>This process asks, because the leader cannot reach a worker that has no server.</remarks>
internal sealed class UnrunTaskCheck(
    SingletonTaskNames tasks, LeaderProbeState probe, IServiceProvider services, ILogger<UnrunTaskCheck> logger)
    : BackgroundService
{
    // The forwarding endpoint may be unused and closed, so the check does not try forever.
    private const int MaxFailures = 3;

    // A hand-over restarts the leader's tasks, and can fail or end on another node.
    private const int MaxHandOvers = 5;

    private int _handOvers;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!probe.IsNeeded)
            return;

        LeaderChanges changes = services.GetRequiredService<LeaderChanges>();
        while (!stoppingToken.IsCancellationRequested)
        {
            using CancellationTokenSource change =
                CancellationTokenSource.CreateLinkedTokenSource(changes.NextChangeToken, stoppingToken);
            await WatchLeaderAsync(change.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(Timeout.InfiniteTimeSpan, BootClock.Best, change.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        }
    }

    private async Task WatchLeaderAsync(CancellationToken cancellationToken)
    {
        for (int failures = 0; failures < MaxFailures || tasks.MissingOnLeader.Length > 0;)
        {
            // The application's clock may be a test clock that never advances.
            await Task.Delay(UnrunTasks.ReportInterval, BootClock.Best, cancellationToken).ConfigureAwait(false);
            ClusterStatus status = services.GetRequiredService<IClusterCoordinator>().Status;
            if (status.LeaderNodeId is not { } leader)
                continue;

            if (status.IsSelf)
                _handOvers = 0;
            string[]? missing = status.IsSelf || tasks.All is []
                ? []
                : (await AskAsync(new CompareSingletonTasks(tasks.All), cancellationToken).ConfigureAwait(false))
                    .TryGetValue(out string[]? names, out _) ? names : null;
            if (missing is null)
            {
                failures++;
                continue;
            }

            if (missing is not [] && await OfferToLeadAsync(status.NodeId, cancellationToken).ConfigureAwait(false))
                continue;

            Record(leader, missing);
            if (missing is [])
                return;
        }
    }

    /// <summary>Returns whether the leader has begun to hand over to this node.</summary>
    private async Task<bool> OfferToLeadAsync(string self, CancellationToken cancellationToken)
    {
        if (_handOvers >= MaxHandOvers || services.GetRequiredService<DrainedNodes>().IncludesSelf)
            return false;

        // The change of the leader can cancel the wait for the response.
        _handOvers++;
        if (await AskAsync(new OfferToLead(self, tasks.All), cancellationToken).ConfigureAwait(false)
            is { IsSuccess: true, Value: true })
        {
            return true;
        }

        _handOvers--;
        return false;
    }

    private async Task<CatgaResult<T>> AskAsync<T>(IRequest<T> request, CancellationToken cancellationToken)
    {
        // An unrecorded parent activity keeps the request from starting a trace on either node.
        using Activity unrecorded = new Activity(nameof(UnrunTaskCheck)).Start();
        return (await services.GetRequiredService<IClusterMessenger>()
            .SendToLeaderAsync(request, cancellationToken).ConfigureAwait(false)).Result;
    }

    private void Record(string leader, string[] missing)
    {
        string[] before = tasks.MissingOnLeader;
        tasks.MissingOnLeader = missing;
        foreach (string name in missing.Except(before, StringComparer.Ordinal))
            UnrunTaskLog.Missing(logger, name, leader);
        foreach (string name in before.Except(missing, StringComparer.Ordinal))
            UnrunTaskLog.NoLongerMissing(logger, name, leader);
    }
}

/// <summary>Event IDs 3280 to 3289.</summary>
internal static partial class UnrunTaskLog
{
    [LoggerMessage(EventId = 3280, Level = LogLevel.Error,
        Message = "CATGA3280: No node runs the singleton task {Task}, because the leader {Leader} does not have it, "
            + "and this process cannot replace that leader. Register the task in every process that can lead; a "
            + "worker without a server never does. If a rolling deployment is adding the task, it starts when an "
            + "updated node leads")]
    internal static partial void Missing(ILogger logger, string task, string leader);

    [LoggerMessage(EventId = 3281, Level = LogLevel.Information,
        Message = "The error about the singleton task {Task} no longer applies, because {Leader} leads now")]
    internal static partial void NoLongerMissing(ILogger logger, string task, string leader);

    [LoggerMessage(EventId = 3282, Level = LogLevel.Information,
        Message = "This node hands leadership over to {Node}, which has singleton tasks that this node lacks")]
    internal static partial void HandingOver(ILogger logger, string node);

    [LoggerMessage(EventId = 3283, Level = LogLevel.Information,
        Message = "Leadership was not handed over to {Node}: {Reason}")]
    internal static partial void NotHandedOver(ILogger logger, string node, string reason);
}
