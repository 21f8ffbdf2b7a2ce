using System.Diagnostics;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Leadership;
using Catga.Raft.Hosting.Runtime;
using Catga.Startup;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Asks each new leader whether it has this process's singleton tasks, and reports those it lacks.</summary>
/// <remarks>This process asks, because the leader cannot reach a worker that has no server.</remarks>
internal sealed class UnrunTaskCheck(
    SingletonTaskNames tasks, LeaderProbeState probe, IServiceProvider services, ILogger<UnrunTaskCheck> logger)
    : BackgroundService
{
    // The forwarding endpoint may be unused and closed, so the check does not try forever.
    private const int MaxFailures = 3;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!probe.IsNeeded || !new WarningFilter(services).Allows(WarningCode.SingletonTaskNotOnLeader))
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

            string[]? missing = status.IsSelf || tasks.All is []
                ? []
                : await AskLeaderAsync(cancellationToken).ConfigureAwait(false);
            if (missing is null)
            {
                failures++;
                continue;
            }

            Record(leader, missing);
            if (missing is [])
                return;
        }
    }

    /// <summary>Returns the tasks that the leader lacks; null if it did not respond.</summary>
    private async Task<string[]?> AskLeaderAsync(CancellationToken cancellationToken)
    {
        // An unrecorded parent activity keeps the request from starting a trace on either node.
        using Activity unrecorded = new Activity(nameof(UnrunTaskCheck)).Start();
        NodeAnswer<string[]> answer = await services.GetRequiredService<IClusterMessenger>()
            .SendToLeaderAsync(new CompareSingletonTasks(tasks.All), cancellationToken).ConfigureAwait(false);
        return answer.Result.TryGetValue(out string[]? missing, out _) ? missing : null;
    }

    private void Record(string leader, string[] missing)
    {
        (string[] before, tasks.MissingOnLeader) = (tasks.MissingOnLeader, missing);
        foreach (string name in missing.Except(before, StringComparer.Ordinal))
            UnrunTaskLog.Missing(logger, name, leader);
        foreach (string name in before.Except(missing, StringComparer.Ordinal))
            UnrunTaskLog.NoLongerMissing(logger, name, leader);
    }
}

/// <summary>Event IDs 3280 to 3289.</summary>
internal static partial class UnrunTaskLog
{
    [LoggerMessage(EventId = 3280, Level = LogLevel.Warning,
        Message = "CATGA3280: No node runs the singleton task {Task}, because the leader {Leader} does not have it. "
            + "Register it in every process that can lead; a worker without a server never does. If a rolling "
            + "deployment is adding the task, it starts when an updated node leads")]
    internal static partial void Missing(ILogger logger, string task, string leader);

    [LoggerMessage(EventId = 3281, Level = LogLevel.Information,
        Message = "The warning about the singleton task {Task} no longer applies, because {Leader} leads now")]
    internal static partial void NoLongerMissing(ILogger logger, string task, string leader);
}
