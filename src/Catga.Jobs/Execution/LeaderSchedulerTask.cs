using Catga.Background;
using Catga.Cluster;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Execution;

/// <summary>Runs the jobs of a cluster on its leader.</summary>
/// <remarks>
/// With the one-call setup, a service has a cluster only if a handler needs the leader. Its other processes, such as
/// those of the previous version, may have none. So the leader also takes the lease that they use.
/// </remarks>
internal sealed class LeaderSchedulerTask(
    IClusterCoordinator coordinator,
    Scheduler scheduler,
    IRunStore store,
    ILogger<LeaderSchedulerTask> logger,
    TimeProvider clock,
    JobDefaults defaults)
    : SingletonTaskRunner(coordinator, logger, clock: clock)
{
    private readonly IClusterCoordinator _coordinator = coordinator;
    private readonly TimeProvider _clock = clock;

    internal override StallTracker Progress => scheduler.Progress;

    internal override bool IsBuiltIn => true;

    protected override string TaskName => "jobs";

    protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        JobNode node = new(_coordinator.NodeId, LeadershipTerm, () => _coordinator.Status.CommitIndex);
        return defaults.LeaderTakesLease && store is ISharedJobStore shared
            ? StandaloneSchedulerService.CreateRunner(scheduler, _logger, _clock)
                .RunAsync(shared.TakeLeaseAsync, (_, token) => scheduler.RunAsync(node, token), cancellationToken)
            : scheduler.RunAsync(node, cancellationToken);
    }
}

/// <summary>Runs the jobs without a cluster. Of the processes that share a store, one has the lease for that.</summary>
internal sealed class StandaloneSchedulerService(
    Scheduler scheduler, IRunStore store, ILogger<StandaloneSchedulerService> logger, TimeProvider clock)
    : BackgroundService
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(1);

    internal static RestartingTaskRunner CreateRunner(Scheduler scheduler, ILogger logger, TimeProvider clock) =>
        new(InitialBackoff, (failure, pause) => JobLog.StoreFailed(logger, failure, pause), clock, scheduler.Progress);

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        RestartingTaskRunner runner = CreateRunner(scheduler, logger, clock);
        return store is ISharedJobStore shared
            ? runner.RunAsync(
                shared.TakeLeaseAsync, (_, token) => scheduler.RunAsync(JobNode.Alone, token), stoppingToken)
            : runner.RunAsync(token => scheduler.RunAsync(JobNode.Alone, token), stoppingToken);
    }
}
