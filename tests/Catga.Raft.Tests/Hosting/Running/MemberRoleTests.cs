using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

/// <summary>Standby nodes, observers, and members that have lost their vote.</summary>
public sealed class MemberRoleTests
{
    [Fact]
    public async Task Leadership_is_never_handed_over_to_a_standby_node()
    {
        await using InProcessRaftCluster cluster = InProcessRaftCluster.Of("a", "b", "c");
        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.StartAsync(options => options.IsStandby = node.Name == "c");
        await AreConnectedAsync(cluster);

        for (int round = 0; round < 50; round++)
        {
            InProcessRaftNode leader = await cluster.LeaderAsync();
            Refusal? refusal = await leader.Host.TransferLeadershipAsync(new NodeId("c"), Deadline.Token);
            Assert.Equal(RefusalReason.InvalidChange, refusal?.Reason);

            Assert.Null(await leader.Host.TransferLeadershipAsync(target: null, Deadline.Token));

            await Poll.UntilAsync(
                () => cluster.Leader is { } next && next != leader && next.Name != "c", cluster.Describe);
        }

        Assert.False(cluster.Log.Has("c: This node is the leader"));
        Assert.Equal(
            ["c"], cluster["a"].Status.Members.Where(member => member.IsStandby).Select(member => $"{member.Node}"));
    }

    [Fact]
    public async Task A_leader_stays_if_only_a_standby_node_would_be_left()
    {
        await using InProcessRaftCluster cluster = InProcessRaftCluster.Of("a", "b");
        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.StartAsync(options => options.IsStandby = node.Name == "b");
        await AreConnectedAsync(cluster);

        Refusal? refusal = await cluster["a"].Host.RemoveMemberAsync(new NodeId("a"), Deadline.Token);

        Assert.Equal(RefusalReason.InvalidChange, refusal?.Reason);
    }

    [Fact]
    public async Task An_observer_joins_answers_reads_and_never_votes()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("one");
        InProcessRaftNode observer = cluster.Add("d");
        await observer.StartAsync(options => options.IsObserver = true);

        InProcessRaftNode leader = await cluster.LeaderAsync();
        Assert.Null(await leader.Host.AddMemberAsync(observer.Endpoint, Deadline.Token));
        await Poll.UntilAsync(() => observer.Status.Phase == ClusterPhase.Member, cluster.Describe);
        await cluster.WriteAsync("two");
        Assert.Null(await observer.Host.AwaitReadIndexAsync(Deadline.Token));
        Assert.Equal(["one", "two"], observer.State.Lines);

        // A node that joins later votes at once, and the observer still does not.
        InProcessRaftNode other = cluster.Add("e");
        await other.StartAsync(options => options.JoinsExisting = true);
        await Poll.UntilAsync(() => leader.Status.Raft!.Configuration.Voters.Count == 4, cluster.Describe);
        HostMember seen = leader.Status.Members.Single(member => member.Endpoint == observer.Endpoint);
        Assert.Equal((true, false), (seen.IsObserver, seen.IsVoter));

        await observer.KillAsync();
        await cluster.WriteAsync("three");
        Assert.Same(leader, cluster.Leader);
    }

    [Fact]
    public async Task A_voter_that_restarts_as_an_observer_gives_up_its_vote()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode node = cluster.Nodes.First(node => node != cluster.Leader);
        await node.KillAsync();

        await node.StartAsync(options => options.IsObserver = true);

        await Poll.UntilAsync(
            () => node.Status.Raft is { } raft && raft.Configuration.IsLearner(raft.Self), cluster.Describe);
        await cluster.WriteAsync("one");
    }

    [Fact]
    public async Task Five_of_seven_nodes_can_fail_if_those_that_failed_first_are_demoted()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: ["a", "b", "c", "d", "e", "f", "g"]);
        Queue<InProcessRaftNode> failing = new(cluster.Nodes.Where(node => node != cluster.Leader));

        for (int failed = 1; failed <= 4; failed++)
        {
            InProcessRaftNode node = failing.Dequeue();
            await node.KillAsync();
            await DemoteAsync(cluster, node);
        }

        await failing.Dequeue().KillAsync();
        await cluster.WriteAsync("one");

        InProcessRaftNode returned = cluster.Nodes.First(node => !node.IsRunning);
        await returned.StartAsync();
        await Poll.UntilAsync(
            () => returned.Status.Raft is { } raft && raft.Configuration.IsVoter(raft.Self), cluster.Describe);
        await cluster.HaveAsync("one");
    }

    [Fact]
    public async Task The_leader_cannot_demote_itself()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();

        Refusal? refusal = await leader.Host.DemoteMemberAsync(new NodeId(leader.Name), Deadline.Token);

        Assert.Equal(RefusalReason.InvalidChange, refusal?.Reason);
    }

    /// <summary>Asks the leader, and the next one if leadership changes meanwhile.</summary>
    private static async Task DemoteAsync(InProcessRaftCluster cluster, InProcessRaftNode node)
    {
        Refusal? refusal;
        do
        {
            InProcessRaftNode leader = await cluster.LeaderAsync();
            refusal = await leader.Host.DemoteMemberAsync(new NodeId(node.Name), Deadline.Token);
        }
        while (refusal is not null);
    }

    private static Task AreConnectedAsync(InProcessRaftCluster cluster) => Poll.UntilAsync(
        () => cluster.Leader?.Status.Members.All(member => member is { IsConnected: true, IsVoter: true }) == true,
        cluster.Describe);
}
