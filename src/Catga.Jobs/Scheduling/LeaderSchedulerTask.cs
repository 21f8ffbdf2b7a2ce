using Catga.Background;
using Catga.Cluster;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Scheduling;

/// <summary>Plans the jobs of a cluster on its leader.</summary>
/// <remarks>
/// A service may have a cluster only since a handler needs the leader. Its other processes, such as those of its
/// previous version, then have none. So the leader also takes the lease that they use.
/// </remarks>
internal sealed class LeaderSchedulerTask(
    IClusterCoordinator coordinator,
    Scheduler scheduler,
    IRunStore store,
    ILogger<LeaderSchedulerTask> logger,
    TimeProvider clock)
    : SingletonTaskRunner(coordinator, logger, clock: clock)
{
    private readonly TimeProvider _clock = clock;

    internal override StallTracker Progress => scheduler.Progress;

    internal override bool IsBuiltIn => true;

    protected override string TaskName => "jobs";

    protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
        store is ISharedJobStore shared
            ? StandaloneSchedulerService.CreateRunner(scheduler, _logger, _clock)
                .RunAsync(shared.TakeLeaseAsync, (_, token) => scheduler.RunAsync(token), cancellationToken)
            : scheduler.RunAsync(cancellationToken);
}

/// <summary>
/// Plans the jobs without a cluster. Of the processes that share a store, one has the lease for that.
/// </summary>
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
            ? runner.RunAsync(shared.TakeLeaseAsync, (_, token) => scheduler.RunAsync(token), stoppingToken)
            : runner.RunAsync(scheduler.RunAsync, stoppingToken);
    }
}
