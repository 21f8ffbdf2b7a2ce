using Catga.Cluster.Tests.Clusters;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Identity;
using Catga.Raft.Messages;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;

namespace Catga.Cluster.Tests.Telemetry;

[Trait("Kind", "Elections")]
public sealed class NodeMetricsTests
{
    [Fact(Timeout = 120_000)]
    public async Task A_cluster_measures_its_elections_the_replies_of_its_members_and_its_log()
    {
        using MetricMeasurementRecorder elections = new(RaftTelemetry.Elections);
        using MetricMeasurementRecorder replies = new(RaftTelemetry.ResponseTime);
        using MetricMeasurementRecorder log = new(RaftTelemetry.LogSize);
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(3);
        WebApplication leader = await cluster.LeaderAsync();
        string name = InProcessRaftCluster.CoordinatorOf(leader).NodeId;
        string[] followers = [.. cluster.Nodes.Where(node => node != leader).Select(node => InProcessRaftCluster.CoordinatorOf(node).NodeId)];

        await Poll.UntilAsync(
            "a reply of each follower",
            () => followers.All(follower => replies.Taken.Any(taken => taken.Value > 0
                && taken.Tags == $"{RaftTelemetry.Node}={name}, {RaftTelemetry.Member}={follower}")));
        log.Observe();

        Assert.Contains(elections.Taken, taken => taken.Tags == $"{RaftTelemetry.Node}={name}");
        Assert.Contains(log.Taken, taken => taken.Tags == $"{RaftTelemetry.Node}={name}" && taken.Value > 0);
    }

    [Fact]
    public void Messages_of_the_leader_that_are_more_than_an_interval_late_are_counted()
    {
        const string Node = "late:5000";
        MemberId leader = new(new NodeId("leader"), new Incarnation(1));
        using MetricMeasurementRecorder late = new(RaftTelemetry.LateHeartbeats);
        FakeTimeProvider clock = new();
        using NodeMetrics metrics = new(new NodeId(Node), TimeSpan.FromMilliseconds(50), clock);

        foreach ((int wait, long term) in new[] { (0, 1), (100, 1), (101, 1), (500, 2L), (50, 2) })
        {
            clock.Advance(TimeSpan.FromMilliseconds(wait));
            metrics.RecordReceived(leader, new AppendEntries(new Term(term), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, Round: 1));
        }

        Assert.Single(late.Taken, taken => taken.Tags == $"{RaftTelemetry.Node}={Node}");
    }
}
