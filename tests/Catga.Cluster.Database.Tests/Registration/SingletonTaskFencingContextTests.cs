using Catga.Cluster.DependencyInjection;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Database.Tests.Registration;

public sealed class SingletonTaskFencingContextTests
{
    [Fact]
    public async Task A_task_runs_under_its_leadership_so_that_the_fence_knows_it()
    {
        TaskCompletionSource<LeadershipTerm?> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestCluster cluster = await TestCluster.StartAsync(
            services =>
            {
                services.AddCatga();
                services.AddCatgaCluster();
                services.AddSingleton(seen);
                services.AddSingletonTask<Report>();
            },
            nodes: 1);

        LeadershipTerm? leadershipTerm = await seen.Task.WaitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(
            cluster.Leader.Services.GetRequiredService<IClusterCoordinator>().Status.LeadershipTerm, leadershipTerm);
    }

    private sealed class Report(
        IClusterCoordinator coordinator, ILogger<Report> logger, LeadershipScope scope,
        TaskCompletionSource<LeadershipTerm?> seen) : SingletonTaskRunner(coordinator, logger)
    {
        protected override string TaskName => "report";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            await Task.Yield();
            seen.TrySetResult(scope.LeadershipTerm);
        }
    }
}
