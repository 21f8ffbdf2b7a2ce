using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class ElectionAndReplicationTests
{
    [Fact]
    public async Task A_node_reports_the_number_of_configured_members_with_correct_grammar()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");

        Assert.True(cluster.Log.Has("Configured members, including this node: 1"));
    }

    [Fact]
    public async Task Three_nodes_form_one_cluster_and_elect_one_leader()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();

        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.LeaderEndpoint is not null), cluster.Describe);

        Assert.Single(cluster.Nodes.Select(node => node.Status.Cluster).Distinct());
        Assert.Single(cluster.Nodes.Select(node => node.Status.LeaderEndpoint).Distinct());
        Assert.All(cluster.Nodes, node => Assert.Equal(ClusterPhase.Member, node.Status.Phase));
    }

    [Fact]
    public async Task Every_node_applies_the_entries_of_the_leader_in_the_same_order()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();

        ProposalOutcome first = await leader.ProposeAsync("one");
        ProposalOutcome second = await leader.ProposeAsync("two");

        Assert.Equal(1, Assert.IsType<ProposalOutcome.Applied>(first).Result);
        Assert.Equal(2, Assert.IsType<ProposalOutcome.Applied>(second).Result);
        await cluster.HaveAsync("one", "two");
    }

    [Fact]
    public async Task A_read_on_a_follower_sees_all_earlier_acknowledged_writes()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        InProcessRaftNode follower = cluster.Nodes.First(node => node != leader);
        await Poll.UntilAsync(() => follower.Status.LeaderEndpoint is not null, cluster.Describe);
        await leader.ProposeAsync("one");

        Refusal? refusal = await follower.Host.AwaitReadIndexAsync(Deadline.Token);

        Assert.Null(refusal);
        Assert.Equal(["one"], follower.State.Lines);
    }

    [Fact]
    public async Task When_the_leader_fails_the_next_one_has_all_acknowledged_writes()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode former = await cluster.LeaderAsync();
        await former.ProposeAsync("one");

        await former.KillAsync();
        ProposalOutcome.Applied second = await cluster.WriteAsync("two");

        Assert.NotNull(second);
        await cluster.HaveAsync("one", "two");
    }

    [Fact]
    public async Task A_node_that_restarts_with_its_state_resumes_where_it_stopped()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode follower = cluster.Nodes.First(node => node != cluster.Leader);
        await cluster.WriteAsync("one");
        await follower.StopAsync();
        await cluster.WriteAsync("two");

        await follower.StartAsync();

        await cluster.HaveAsync("one", "two");
        Assert.Equal(ClusterPhase.Member, follower.Status.Phase);
    }

    [Fact]
    public async Task A_single_node_leads_alone_and_its_lease_never_expires()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = await cluster.LeaderAsync();

        ProposalOutcome outcome = await only.ProposeAsync("one");

        Assert.IsType<ProposalOutcome.Applied>(outcome);
        Assert.Equal(TimeSpan.MaxValue, only.Status.Raft!.LeaseUntil);
        Assert.NotNull(await only.Host.ConfirmLeadershipAsync(Deadline.Token));
    }

    [Fact]
    public async Task A_leader_transfers_leadership_before_it_stops()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode former = await cluster.LeaderAsync();
        Term term = former.Status.Raft!.Term;

        await former.StopAsync();
        InProcessRaftNode next = await cluster.LeaderAsync();

        Assert.Equal(term.Next, next.Status.Raft!.Term);
        Assert.True(cluster.Log.Has($"{former.Name}: This node is no longer the leader"));
    }

    [Fact]
    public async Task Leadership_is_transferred_to_the_requested_node()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode former = await cluster.LeaderAsync();
        InProcessRaftNode target = cluster.Nodes.Last(node => node != former);

        Refusal? refusal = await former.Host.TransferLeadershipAsync(
            new NodeId(target.Name), Deadline.Token);

        Assert.Null(refusal);
        await Poll.UntilAsync(() => target.Host.Leadership is not null, cluster.Describe);
        Assert.Null(former.Host.Leadership);
    }
}
