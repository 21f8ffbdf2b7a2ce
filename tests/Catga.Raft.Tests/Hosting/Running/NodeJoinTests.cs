using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class NodeJoinTests
{
    [Fact]
    public async Task A_node_that_knows_only_a_follower_joins_without_a_command()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("one");
        InProcessRaftNode follower = cluster.Nodes.First(node => node != cluster.Leader);

        InProcessRaftNode fourth = cluster.Add("d");
        await fourth.StartAsync(options => JoinAt(options, follower));

        await VotesAsync(cluster, fourth);
        await cluster.HaveAsync("one");
        Assert.Equal(ClusterPhase.Member, fourth.Status.Phase);
    }

    [Fact]
    public async Task A_node_that_is_removed_while_it_runs_joins_again_when_it_restarts()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode removed = cluster.Add("d");
        await removed.StartAsync(options => JoinAt(options, cluster["a"]));
        await VotesAsync(cluster, removed);

        InProcessRaftNode leader = await cluster.LeaderAsync();
        Assert.Null(await leader.Host.RemoveMemberAsync(new NodeId("d"), Deadline.Token));
        await Poll.UntilAsync(() => removed.Status.Phase == ClusterPhase.Removed, cluster.Describe);

        // The leader adds other nodes, and leaves this one out, even after it has connected again.
        foreach (string name in (string[])["e", "f"])
        {
            InProcessRaftNode other = cluster.Add(name);
            await other.StartAsync(options => JoinAt(options, cluster["a"]));
            await VotesAsync(cluster, other);
            Assert.DoesNotContain(leader.Status.Members, member => member.Endpoint == removed.Endpoint);
            cluster.InMemoryHub.Cut(removed.Endpoint);
            cluster.InMemoryHub.Mend(removed.Endpoint);
        }

        await removed.KillAsync();
        await removed.StartAsync(options => JoinAt(options, cluster["a"]));
        await VotesAsync(cluster, removed);
    }

    [Fact]
    public async Task Every_node_sees_the_metadata_of_the_others()
    {
        await using InProcessRaftCluster cluster = InProcessRaftCluster.Of("a", "b", "c");
        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.StartAsync(options => options.Metadata["zone"] = $"zone of {node.Name}");

        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.Members.All(
                member => member.Metadata.GetValueOrDefault("zone") == $"zone of {member.Node}")),
            cluster.Describe);
    }

    private static void JoinAt(RaftHostOptions options, InProcessRaftNode member)
    {
        options.Members.Clear();
        options.Members.Add(member.Endpoint);
        options.JoinsExisting = true;
    }

    private static Task VotesAsync(InProcessRaftCluster cluster, InProcessRaftNode node) => Poll.UntilAsync(
        () => cluster.Leader?.Status.Members.Any(member => member.Endpoint == node.Endpoint && member.IsVoter) == true
            && node.Status.Raft is { } raft && raft.Configuration.IsVoter(raft.Self),
        cluster.Describe);
}
