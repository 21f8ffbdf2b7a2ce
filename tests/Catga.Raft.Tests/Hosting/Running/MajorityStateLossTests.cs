using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class MajorityStateLossTests
{
    [Fact]
    public async Task When_two_of_three_nodes_lose_their_disks_the_third_reports_lost_state_until_an_operator_acts()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode third = await LoseTwoAsync(cluster);

        await Poll.UntilAsync(
            () => third.Status is { Phase: ClusterPhase.StateLost, Raft.Role: not RaftRole.Leader }, cluster.Describe);
        ProposalOutcome proposal = await third.ProposeAsync("two");
        Refusal? read = await third.Host.AwaitReadIndexAsync(Deadline.Token);

        Assert.Equal(RefusalReason.StateLost, Assert.IsType<ProposalOutcome.Refused>(proposal).Refusal.Reason);
        Assert.Equal(RefusalReason.StateLost, read?.Reason);
        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.Phase == ClusterPhase.StateLost), cluster.Describe);
    }

    [Fact]
    public async Task An_operator_can_form_a_new_cluster_from_the_state_of_one_node()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode third = await LoseTwoAsync(cluster);
        ClusterId former = third.Status.Cluster!.Value;
        Term term = third.Status.Raft!.Term;
        await Poll.UntilAsync(() => third.Status.Phase == ClusterPhase.StateLost, cluster.Describe);

        Refusal? refusal = await third.Host.ReformAsync(Deadline.Token);

        Assert.Null(refusal);
        Assert.True(third.Host.Leadership!.Term > term);
        await cluster.WriteAsync("two");
        await cluster.HaveAsync("one", "two");
        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.Raft?.Configuration.Voters.Count == 3), cluster.Describe);
        Assert.NotEqual(former, third.Status.Cluster);
        Assert.Single(cluster.Nodes.Select(node => node.Status.Cluster).Distinct());
    }

    [Fact]
    public async Task A_node_that_was_being_added_when_the_state_was_lost_joins_the_re_formed_cluster()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("one");
        InProcessRaftNode third = await cluster.LeaderAsync();
        InProcessRaftNode[] lost = [.. cluster.Nodes.Where(node => node != third)];
        NodeId newcomer = new(lost[0].Name);
        int appends = 0;

        // While the clock is paused, the leader stays leader without a quorum. It adds the new node with its last
        // heartbeats, and all messages after the first of them are lost.
        cluster.Clock.Pause();
        await WipeAsync(lost);
        cluster.InMemoryHub.Loses = (to, message) =>
            message is AppendEntries && to.Node == newcomer && Interlocked.Increment(ref appends) > 1;
        await lost[0].StartAsync();
        await Poll.UntilAsync(
            () => third.Status.Raft!.Configuration.Learners.Any(learner => learner.Node == newcomer), cluster.Describe);
        cluster.Clock.Resume();
        await Poll.UntilAsync(() => lost[0].Status.Raft is not null, cluster.Describe);
        await lost[1].StartAsync();
        await Poll.UntilAsync(
            () => third.Status is { Phase: ClusterPhase.StateLost, Raft.Role: not RaftRole.Leader }, cluster.Describe);
        Assert.Equal(ClusterPhase.Joining, lost[0].Status.Phase);
        cluster.InMemoryHub.Loses = (_, _) => false;

        Refusal? refusal = await third.Host.ReformAsync(Deadline.Token);

        Assert.Null(refusal);
        await cluster.WriteAsync("two");
        await cluster.HaveAsync("one", "two");
        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.Raft?.Configuration.Voters.Count == 3), cluster.Describe);
    }

    [Fact]
    public async Task A_re_formed_cluster_survives_a_restart_of_all_nodes()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode third = await LoseTwoAsync(cluster);
        await Poll.UntilAsync(() => third.Status.Phase == ClusterPhase.StateLost, cluster.Describe);
        await third.Host.ReformAsync(Deadline.Token);
        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node.Status.Raft?.Configuration.Voters.Count == 3), cluster.Describe);
        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.KillAsync();

        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.StartAsync();

        await cluster.WriteAsync("two");
        await cluster.HaveAsync("one", "two");
    }

    [Fact]
    public async Task A_returning_member_of_the_former_cluster_is_rejected_and_both_clusters_are_reported()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: ["a", "b", "c", "d", "e"]);
        await cluster.WriteAsync("one");
        string former = cluster["a"].Status.Cluster!.Value.Value;
        MemoryDisk kept = cluster["e"].Disk;
        await LoseAsync(cluster, "b", "c", "d", "e");
        await Poll.UntilAsync(() => cluster["a"].Status.Phase == ClusterPhase.StateLost, cluster.Describe);
        await cluster["a"].Host.ReformAsync(Deadline.Token);
        await cluster["e"].KillAsync();
        cluster["e"].Disk = kept;

        await cluster["e"].StartAsync();

        string now = cluster["a"].Status.Cluster!.Value.Value;
        await Poll.UntilAsync(
            () => cluster.InMemoryHub.Refusals.Any(reason => reason.Contains(former, StringComparison.Ordinal)
                && reason.Contains(now, StringComparison.Ordinal)),
            cluster.Describe);
    }

    [Fact]
    public async Task A_cluster_in_memory_forms_again_by_itself_when_two_of_three_nodes_have_crashed()
    {
        await using InProcessRaftCluster cluster =
            await InProcessRaftCluster.StartAsync(options => options.PersistentStatePath = null);
        ClusterId former = (await cluster.LeaderAsync()).Status.Cluster!.Value;

        InProcessRaftNode third = await LoseTwoAsync(cluster);

        await Poll.UntilAsync(() => third.Status.Cluster != former, cluster.Describe);
        await cluster.WriteAsync("two");
        await cluster.HaveAsync("one", "two");
    }

    [Fact]
    public async Task An_in_memory_cluster_starts_empty_with_higher_tokens_after_all_nodes_restart()
    {
        await using InProcessRaftCluster cluster =
            await InProcessRaftCluster.StartAsync(options => options.PersistentStatePath = null);
        ProposalOutcome.Applied before = await cluster.WriteAsync("one");
        foreach (InProcessRaftNode node in cluster.Nodes)
        {
            await node.KillAsync();
            node.Wipe();
        }

        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.StartAsync();
        ProposalOutcome.Applied after = await cluster.WriteAsync("two");

        Assert.True(after.Term > before.Term);
        Assert.True(after.Index > before.Index);
        await cluster.HaveAsync("two");
    }

    [Fact]
    public async Task A_cluster_that_has_a_quorum_cannot_be_re_formed()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();

        Refusal? refusal = await leader.Host.ReformAsync(Deadline.Token);

        Assert.Equal(RefusalReason.InvalidChange, refusal?.Reason);
    }

    /// <summary>Wipes both followers. The leader, which remains, has all acknowledged entries.</summary>
    private static async Task<InProcessRaftNode> LoseTwoAsync(InProcessRaftCluster cluster)
    {
        await cluster.WriteAsync("one");
        InProcessRaftNode leader = await cluster.LeaderAsync();
        await LoseAsync(cluster, [.. cluster.Nodes.Where(node => node != leader).Select(node => node.Name)]);
        return leader;
    }

    private static async Task LoseAsync(InProcessRaftCluster cluster, params string[] names)
    {
        await WipeAsync([.. names.Select(name => cluster[name])]);

        // A leader that hasn't stepped down when they return would start to add them.
        await Poll.UntilAsync(
            () => cluster.Nodes.All(node => node is not { IsRunning: true, Status.Raft.Role: RaftRole.Leader }), cluster.Describe);
        foreach (string name in names)
            await cluster[name].StartAsync();
    }

    private static async Task WipeAsync(InProcessRaftNode[] nodes)
    {
        foreach (InProcessRaftNode node in nodes)
        {
            await node.KillAsync();
            node.Wipe();
        }
    }
}
