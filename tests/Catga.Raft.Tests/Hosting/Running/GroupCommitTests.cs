using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class GroupCommitTests
{
    [Fact]
    public async Task Proposals_that_arrive_during_a_flush_share_the_next_flush()
    {
        // The election timeout is long, because a leader steps down if its disk hangs for five of them.
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(
            options => options.ElectionTimeout = TimeSpan.FromSeconds(2), "a", "b", "c");
        await cluster.WriteAsync("before");
        InProcessRaftNode leader = await cluster.LeaderAsync();
        leader.Disk.Flushes.Reset();
        int before = leader.Disk.FlushCount;
        ValueTask<ProposalOutcome> first = leader.ProposeAsync("first");
        await Poll.UntilAsync(() => leader.Disk.FlushCount >= before + 1, cluster.Describe);

        ValueTask<ProposalOutcome>[] others =
            [.. Enumerable.Range(0, 20).Select(number => leader.ProposeAsync($"{number}"))];
        leader.Disk.Flushes.Set();

        Assert.IsType<ProposalOutcome.Applied>(await first);
        foreach (ValueTask<ProposalOutcome> other in others)
            Assert.IsType<ProposalOutcome.Applied>(await other);
        Assert.Equal(before + 2, leader.Disk.FlushCount);
    }

    [Fact]
    public async Task Proposals_wait_briefly_for_the_round_in_flight_and_then_share_the_next_round()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("before");
        InProcessRaftNode leader = await cluster.LeaderAsync();
        InProcessRaftNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        Array.ForEach(followers, node => node.Disk.Flushes.Reset());
        cluster.Clock.Pause();
        int before = leader.Disk.FlushCount;
        LogIndex last = leader.Status.Raft!.LastIndex;

        ValueTask<ProposalOutcome> first = leader.ProposeAsync("first");
        await Poll.UntilAsync(() => leader.Status.Raft!.PersistedIndex == last.Next, cluster.Describe);
        ValueTask<ProposalOutcome>[] others =
            [.. Enumerable.Range(0, 20).Select(number => leader.ProposeAsync($"{number}"))];

        // Even if the leader handles another request, these proposals wait while the previous round is in flight.
        Assert.NotNull(await leader.Host.TransferLeadershipAsync(new NodeId("nobody"), default));
        Assert.Equal(last.Next, leader.Status.Raft!.LastIndex);

        // No follower has acknowledged the first proposal yet.
        cluster.Clock.Resume();
        await Poll.UntilAsync(() => leader.Disk.FlushCount >= before + 2, cluster.Describe);
        Array.ForEach(followers, node => node.Disk.Flushes.Set());
        Assert.IsType<ProposalOutcome.Applied>(await first);
        foreach (ValueTask<ProposalOutcome> other in others)
            Assert.IsType<ProposalOutcome.Applied>(await other);
        Assert.Equal(before + 2, leader.Disk.FlushCount);
    }
}
