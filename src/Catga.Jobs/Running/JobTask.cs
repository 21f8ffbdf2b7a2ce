using Catga.Background;
using Catga.Cluster;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Running;

/// <summary>Runs the jobs of a cluster on its leader.</summary>
internal sealed class JobTask(
    IClusterCoordinator coordinator, JobLoop loop, ILogger<JobTask> logger, TimeProvider clock)
    : SingletonTaskRunner(coordinator, logger, clock: clock)
{
    private readonly IClusterCoordinator _coordinator = coordinator;

    internal override WorkProgress Progress => loop.Progress;

    protected override string TaskName => "jobs";

    protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
        loop.RunAsync(
            new(_coordinator.NodeId, LeadershipTerm, () => _coordinator.Status.CommitIndex), cancellationToken);
}

/// <summary>Runs the jobs without a cluster. Of the processes that share a store, one has the lease for that.</summary>
internal sealed class JobService(JobLoop loop, IJobStore store, ILogger<JobService> logger, TimeProvider clock)
    : BackgroundService
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        WorkRunner runner =
            new(FirstPause, (failure, pause) => JobLog.StoreFailed(logger, failure, pause), clock, loop.Progress);
        return store is ISharedJobStore shared
            ? runner.RunAsync(shared.TakeLeaseAsync, (_, token) => loop.RunAsync(JobNode.Alone, token), stoppingToken)
            : runner.RunAsync(token => loop.RunAsync(JobNode.Alone, token), stoppingToken);
    }
}
