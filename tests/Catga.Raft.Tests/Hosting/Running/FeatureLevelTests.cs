using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class FeatureLevelTests
{
    [Fact]
    public async Task The_feature_level_rises_when_the_last_member_supports_it()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.SupportedFeatureLevel = 1);
        InProcessRaftNode[] inTurn = [.. cluster.Nodes.OrderBy(node => node == cluster.Leader)];

        foreach (InProcessRaftNode node in inTurn)
        {
            Assert.All(cluster.Nodes, each => Assert.Equal(1, each.Status.Raft!.Configuration.FeatureLevel));
            await RestartAsync(cluster, node, supportedFeatureLevel: 2);
        }

        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.Raft?.Configuration.FeatureLevel == 2), cluster.Describe);
    }

    [Fact]
    public async Task A_binary_that_is_too_old_for_its_own_log_does_not_start()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.SupportedFeatureLevel = 2);
        InProcessRaftNode follower = cluster.Nodes.First(node => node != cluster.Leader);
        await follower.StopAsync();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => follower.StartAsync(options => options.SupportedFeatureLevel = 1));

        Assert.Contains("feature level 2", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_node_with_too_old_a_version_is_rejected_with_the_reason()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.SupportedFeatureLevel = 2);
        InProcessRaftNode lost = cluster.Nodes.First(node => node != cluster.Leader);
        await lost.KillAsync();
        lost.Wipe();

        await lost.StartAsync(options => options.SupportedFeatureLevel = 1);

        await Poll.UntilAsync(
            () => cluster.InMemoryHub.Refusals.Any(reason => reason.Contains("needs a newer version", StringComparison.Ordinal)),
            cluster.Describe);
        Assert.NotEqual(ClusterPhase.Member, lost.Status.Phase);
    }

    private static async Task RestartAsync(InProcessRaftCluster cluster, InProcessRaftNode node, int supportedFeatureLevel)
    {
        await node.StopAsync();
        await node.StartAsync(options => options.SupportedFeatureLevel = supportedFeatureLevel);
        await Poll.UntilAsync(
            () => cluster.Nodes.All(each => each.Status is { LeaderEndpoint: not null, Phase: ClusterPhase.Member }),
            cluster.Describe);
        await cluster.WriteAsync(node.Name);
    }
}
