using Catga.Cluster.SingletonTasks;
using Catga.Cluster.Telemetry;
using Catga.Cluster.Tests.Fakes;
using Catga.Cluster.Tests.Telemetry;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Leadership;

/// <summary>A task mistakes the timeout of a call for the end of its leadership, and exits its loop.</summary>
public sealed class SingletonTaskEarlyExitTests
{
    [Fact]
    public async Task A_metric_reports_the_returned_task_until_the_leadership_ends()
    {
        await using NodeWithFakeRaft node = new();
        using EndedTasks ended = ActivatorUtilities.CreateInstance<EndedTasks>(node.Services);
        await ended.StartAsync(CancellationToken.None);
        using Poller task = await StartAsync(node, AfterReturn.Report, "measured poller");
        await Poll.UntilAsync("the task has returned", () => Logs(node, "has returned"));
        using MetricMeasurementRecorder gauge = new(ClusterTelemetry.EndedTask);

        gauge.Observe();
        node.Host.Loses();
        gauge.Observe();

        Assert.Equal(1, Assert.Single(gauge.Taken, each => each.Tags.Contains("name=measured poller")).Value);
    }

    [Fact]
    public async Task A_task_with_the_Restart_option_starts_again_after_it_returns()
    {
        await using NodeWithFakeRaft node = new();
        using Poller task = await StartAsync(node, AfterReturn.Restart);

        await Poll.AdvanceUntilAsync(node.Clock.Advance, TimeSpan.FromSeconds(1), () => task.Starts >= 3);

        Assert.Empty(node.Coordinator.Status.LeadershipTerm!.EndedTasks);
    }

    [Fact]
    public async Task A_task_that_has_finished_is_not_reported()
    {
        await using NodeWithFakeRaft node = new();
        using Poller task = await StartAsync(node, AfterReturn.Finish);
        await Poll.UntilAsync("the task starts", () => task.Starts == 1);
        LeadershipTerm term = node.Coordinator.Status.LeadershipTerm!;

        await term.Work.WhenIdleAsync().InTimeAsync();

        Assert.Empty(term.EndedTasks);
        Assert.False(Logs(node, "has returned"));
    }

    private static bool Logs(NodeWithFakeRaft node, string text) => node.Log.Lines.Any(line => line.Contains(text));

    private static async Task<Poller> StartAsync(NodeWithFakeRaft node, AfterReturn afterReturn, string name = "poller")
    {
        Poller task = new(node, afterReturn, name);
        await task.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);
        return task;
    }

    private sealed class Poller(NodeWithFakeRaft node, AfterReturn afterReturn, string name) : SingletonTaskRunner(
        node.Coordinator, node.Services.GetRequiredService<ILogger<Poller>>(), clock: node.Clock)
    {
        private int _starts;

        public int Starts => Volatile.Read(ref _starts);

        protected override string TaskName => name;

        protected override AfterReturn AfterReturn => afterReturn;

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _starts);
            while (!cancellationToken.IsCancellationRequested)
            {
                try
                {
                    await Task.FromException(new TaskCanceledException("The request has timed out."));
                }
                catch (OperationCanceledException)
                {
                    break;
                }
            }
        }
    }
}
