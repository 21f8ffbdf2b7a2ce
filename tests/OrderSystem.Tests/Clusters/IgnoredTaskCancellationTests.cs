using System.Globalization;
using Catga.TestKit.Waiting;
using OrderSystem.Tests.Probing;

namespace OrderSystem.Tests.Clusters;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Soak")]
public sealed class IgnoredTaskCancellationTests
{
    private const string Report = $"Singleton task {nameof(CancellationIgnoringTask)} was canceled";
    private static readonly Dictionary<string, string> Settings = new() { ["Probe__Stubborn"] = "true" };

    // Chance decides who wins an election, and on a busy machine each one takes long.
    private static readonly TimeSpan LongEnoughForManyElections = TimeSpan.FromMinutes(6);

    // Catga.Cluster.Tests checks the same in one process, so this test runs only in eng/faults --soak.
    [Fact(Explicit = true)]
    public async Task A_task_that_ignores_its_cancellation_is_reported_and_blocks_its_own_restart()
    {
        await using OrderCluster cluster = await OrderCluster.StartAsync(settings: Settings);
        OrderNode first = await cluster.LeaderAsync();
        await Poll.UntilAsync("the task runs", () => Lines(cluster, first) is [[RunRecordingSingletonTask.Start, ..]]);

        // The first node loses its leadership. Then all other leaders lose theirs, until the first node has led for long
        // enough to start its tasks again.
        await DeposeAsync(cluster, first);
        await Poll.UntilAsync(
            "an obedient task runs on the node again",
            async () =>
            {
                if (cluster.Probe.Intervals.Read().Count(line => IsStartOn(first, line)) >= 2)
                    return true;
                OrderNode leader = await cluster.LeaderAsync();
                if (leader != first)
                    await DeposeAsync(cluster, leader);
                return false;
            },
            LongEnoughForManyElections);
        await Poll.UntilAsync(
            "the task is reported",
            () => first.ReadLog().Contains(Report, StringComparison.Ordinal));
        Assert.Single(Lines(cluster, first));

        cluster.Probe.Release();
        await Poll.UntilAsync("the task runs again", () =>
            Lines(cluster, first).Count(line => line[0] == RunRecordingSingletonTask.Start) >= 2);

        string[][] lines = Lines(cluster, first);
        Assert.Equal([RunRecordingSingletonTask.Start, RunRecordingSingletonTask.Stop, RunRecordingSingletonTask.Start], lines[..3].Select(line => line[0]));
        long[] ticks = [.. lines[..3].Select(line => long.Parse(line[3], CultureInfo.InvariantCulture))];
        Assert.Equal(ticks.Order(), ticks);
        Assert.Equal(lines[0][2], lines[1][2]);
        Assert.NotEqual(lines[1][2], lines[2][2]);
    }

    /// <summary>Freezes the leader until another one leads.</summary>
    private static async Task DeposeAsync(OrderCluster cluster, OrderNode leader)
    {
        leader.Pause();
        await cluster.LeaderAsync();
        leader.Resume();
    }

    private static bool IsStartOn(OrderNode node, string[] line) =>
        line[0] == RunRecordingSingletonTask.Start && line[1] == node.Name;

    private static string[][] Lines(OrderCluster cluster, OrderNode node) =>
        [.. cluster.Probe.StubbornIntervals.Read().Where(line => line[1] == node.Name)];
}
