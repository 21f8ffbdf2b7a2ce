using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class MemberReplacementAndRemovalTests
{
    [Fact]
    public async Task A_node_that_lost_its_disk_is_replaced_by_its_new_incarnation_and_votes_again()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode lost = cluster.Nodes.First(node => node != cluster.Leader);
        await cluster.WriteAsync("one");
        Incarnation former = lost.Status.Raft!.Self.Incarnation;
        await lost.KillAsync();
        lost.Wipe();

        await lost.StartAsync();

        await Poll.UntilAsync(
            () => lost.Status.Raft is { } raft && raft.Configuration.IsVoter(raft.Self), cluster.Describe);
        Assert.NotEqual(former, lost.Status.Raft!.Self.Incarnation);
        Assert.Equal(3, lost.Status.Raft.Configuration.Voters.Count);
        await cluster.HaveAsync("one");
    }

    [Fact]
    public async Task A_leader_that_lost_its_disk_is_replaced_too()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.PersistentStatePath = null);
        await cluster.WriteAsync("one");
        InProcessRaftNode lost = await cluster.LeaderAsync();
        await lost.KillAsync();
        lost.Wipe();

        await lost.StartAsync();

        await Poll.UntilAsync(
            () => lost.Status.Raft is { } raft && raft.Configuration.IsVoter(raft.Self), cluster.Describe);
        await cluster.HaveAsync("one");
    }

    [Fact]
    public async Task A_waiting_fourth_node_is_added_as_a_learner_and_becomes_a_voter()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("one");
        InProcessRaftNode leader = await cluster.LeaderAsync();
        InProcessRaftNode fourth = cluster.Add("d");
        await fourth.StartAsync(options =>
        {
            options.Members.Clear();
            options.JoinsExisting = true;
        });
        Assert.Equal(ClusterPhase.Joining, fourth.Status.Phase);

        Refusal? refusal = await leader.Host.AddMemberAsync(fourth.Endpoint, Deadline.Token);

        Assert.Null(refusal);
        await Poll.UntilAsync(
            () => fourth.Status.Raft?.Configuration.Voters.Count == 4
                && cluster.Nodes.All(node => node.Status.Members.All(member => member.IsConnected)),
            cluster.Describe);
        await cluster.HaveAsync("one");
        Assert.Equal(ClusterPhase.Member, fourth.Status.Phase);
    }

    [Fact]
    public async Task A_removed_node_knows_of_its_removal_and_does_not_disrupt_the_cluster()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        InProcessRaftNode gone = cluster.Nodes.First(node => node != leader);

        Refusal? refusal = await leader.Host.RemoveMemberAsync(new NodeId(gone.Name), Deadline.Token);

        Assert.True(refusal is null, cluster.Describe());
        await Poll.UntilAsync(() => gone.Status.Phase == ClusterPhase.Removed, cluster.Describe);
        Assert.Equal(2, leader.Status.Raft!.Configuration.Voters.Count);
        Refusal? read = await gone.Host.AwaitReadIndexAsync(Deadline.Token);
        Assert.NotNull(read);
    }

    [Fact]
    public async Task A_leader_that_removes_itself_steps_down_and_another_node_leads()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();

        Refusal? refusal = await leader.Host.RemoveMemberAsync(new NodeId(leader.Name), Deadline.Token);

        Assert.Null(refusal);
        await Poll.UntilAsync(() => leader.Status.Phase == ClusterPhase.Removed, cluster.Describe);
        InProcessRaftNode next = await Poll.UntilAsync(
            () => cluster.Nodes.FirstOrDefault(node => node != leader && node.Host.Leadership is not null), cluster.Describe);
        Assert.Equal(2, next.Status.Raft!.Configuration.Voters.Count);
    }

    [Fact]
    public async Task The_last_voter_cannot_be_removed()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = await cluster.LeaderAsync();

        Refusal? refusal = await only.Host.RemoveMemberAsync(new NodeId("a"), Deadline.Token);

        Assert.Equal(RefusalReason.InvalidChange, refusal?.Reason);
    }

    [Fact]
    public async Task Only_the_leader_changes_members()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        InProcessRaftNode follower = cluster.Nodes.First(node => node != leader);
        await Poll.UntilAsync(() => follower.Status.LeaderEndpoint is not null, cluster.Describe);

        Refusal? refusal = await follower.Host.RemoveMemberAsync(new NodeId(leader.Name), Deadline.Token);

        Assert.Equal(RefusalReason.NotLeader, refusal?.Reason);
        Assert.Equal(new NodeId(leader.Name), refusal?.Leader);
    }

    [Fact]
    public async Task Another_node_with_the_name_of_a_member_is_rejected_and_both_addresses_are_reported()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode other = cluster.Add("x");

        await other.StartAsync(options => options.NodeId = "a");

        await Poll.UntilAsync(
            () => cluster.InMemoryHub.Refusals.Any(reason => reason.Contains("http://a:5001", StringComparison.Ordinal)
                && reason.Contains("http://x:5001", StringComparison.Ordinal)),
            cluster.Describe);
    }
}
