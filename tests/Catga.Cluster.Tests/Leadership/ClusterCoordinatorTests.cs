using System.Collections.Concurrent;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Leadership;

public sealed class ClusterCoordinatorTests
{
    [Fact]
    public async Task A_follower_knows_its_leader()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows("http://leader:5000", term: 3);

        ClusterStatus view = node.Coordinator.Status;

        Assert.Equal(
            ("node0:5000", ClusterRole.Follower, 3, "leader:5000", "http://leader:5000", true, false, 42),
            (view.NodeId, view.Role, view.Term, view.LeaderNodeId, view.LeaderEndpoint, view.HasQuorum, view.IsSelf,
                view.CommitIndex));
    }

    [Fact]
    public async Task A_leader_without_its_lease_reports_no_leader_and_no_quorum()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        node.Host.LeaseHolds = false;

        ClusterStatus view = node.Coordinator.Status;

        Assert.Equal((ClusterRole.Candidate, null, false, false), (view.Role, view.LeaderEndpoint, view.HasQuorum, view.IsSelf));
        Assert.True(node.Coordinator.LeadershipToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Subscribers_are_notified_of_each_change_once_and_in_order()
    {
        await using NodeWithFakeRaft node = new();
        ConcurrentQueue<bool> told = [];
        node.Coordinator.LeadershipChanged += told.Enqueue;

        node.Host.Leads(term: 1);
        node.Host.Loses();
        node.Host.Follows(FakeRaftHost.There, term: 2);
        node.Host.Leads(term: 3);

        await Poll.UntilAsync("three calls", () => told.Count == 3);
        Assert.Equal([true, false, true], told);
    }

    [Fact]
    public async Task A_subscriber_that_is_slow_or_throws_does_not_delay_the_others()
    {
        await using NodeWithFakeRaft node = new();
        TaskCompletionSource slow = new();
        TaskCompletionSource told = new();
        node.Coordinator.LeadershipChanged += _ => slow.Task.Wait(TestContext.Current.CancellationToken);
        node.Coordinator.LeadershipChanged += _ => throw new InvalidOperationException("I do not care.");
        node.Coordinator.LeadershipChanged += _ => told.TrySetResult();

        node.Host.Leads(term: 1);

        await told.Task.InTimeAsync();
        slow.SetResult();
        await Poll.UntilAsync("the log", () => node.Log.Lines.Any(line => line.Contains("A status or leadership change callback failed")));
    }

    [Fact]
    public async Task WaitForLeadershipAsync_returns_the_new_leadership_term()
    {
        await using NodeWithFakeRaft node = new();
        Task<LeadershipTerm> waiting = node.Coordinator.WaitForLeadershipAsync().AsTask();
        Assert.False(waiting.IsCompleted);

        node.Host.Leads(term: 5);

        Assert.Equal(5, (await waiting.InTimeAsync()).Term);
    }

    [Fact]
    public async Task ExecuteIfLeaderAsync_fails_on_a_follower()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows(FakeRaftHost.There, term: 3);

        CatgaResult<int> result = await node.Coordinator.ExecuteIfLeaderAsync<int>((_, _) => new(1));

        Assert.Equal(ClusterErrorCodes.NotLeader, result.Error?.Code);
    }

    [Fact]
    public async Task Leader_work_runs_under_the_current_leadership_term()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);

        CatgaResult<long> result = await node.Coordinator.ExecuteIfLeaderAsync<long>((leadershipTerm, _) => new(leadershipTerm.Term));

        Assert.Equal(3, result.Value);
    }

    [Fact]
    public async Task A_hand_over_cancels_background_work_and_waits_for_it_before_the_transfer()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        LeadershipTerm leadershipTerm = node.Coordinator.Status.LeadershipTerm!;
        IDisposable work = leadershipTerm.DelayHandOver();

        Task<CatgaResult<Unit>> handingOver = node.Coordinator.HandOverAsync().AsTask();

        await Poll.UntilAsync("the sign to end", () => leadershipTerm.Ending.IsCancellationRequested);
        Assert.Equal((0, false, false), (node.Host.Transfers, leadershipTerm.Lost.IsCancellationRequested, node.Coordinator.IsLeader));
        work.Dispose();
        Assert.True((await handingOver.InTimeAsync()).IsSuccess);
        Assert.Equal(1, node.Host.Transfers);
    }

    [Fact]
    public async Task A_hand_over_does_not_wait_indefinitely()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        using IDisposable work = node.Coordinator.Status.LeadershipTerm!.DelayHandOver();
        Task<CatgaResult<Unit>> handingOver = node.Coordinator.HandOverAsync().AsTask();
        await Poll.UntilAsync("a limit", () => node.Clock.ActiveTimers == 1);

        node.Clock.Advance(TimeSpan.FromSeconds(5));

        Assert.True((await handingOver.InTimeAsync()).IsSuccess);
    }

    [Fact]
    public async Task After_a_failed_hand_over_the_node_leads_with_a_new_LeadershipTerm_in_the_same_Raft_term()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        node.Host.Transferring = () => new Refusal(RefusalReason.Busy, null, new Term(3));
        LeadershipTerm before = node.Coordinator.Status.LeadershipTerm!;

        CatgaResult<Unit> result = await node.Coordinator.HandOverAsync().InTimeAsync();

        Assert.Equal(CatgaErrorCodes.Unavailable, result.Error?.Code);
        LeadershipTerm after = node.Coordinator.Status.LeadershipTerm!;
        Assert.NotSame(before, after);
        Assert.True(before.Lost.IsCancellationRequested);
        Assert.Equal((3, false), (after.Term, after.Lost.IsCancellationRequested));
    }

    [Theory]
    [InlineData(null, "No other connected node can lead, so leadership was not handed over.")]
    [InlineData("node7:5000", "node7:5000 is not connected or cannot lead, so it did not take over leadership.")]
    public async Task A_hand_over_without_a_successor_says_why_it_failed(string? successor, string message)
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        node.Host.Transferring = () => new Refusal(RefusalReason.InvalidChange, null, new Term(3));

        CatgaResult<Unit> result = await node.Coordinator.HandOverAsync(successor).InTimeAsync();

        Assert.Equal(message, result.Error?.Message);
    }

    [Fact]
    public async Task Members_are_listed_with_their_addresses()
    {
        await using NodeWithFakeRaft node = new();

        Assert.Equal(
            [
                new ClusterMember("node0:5000", FakeRaftHost.Here, MemberRole.Voter, IsHealthy: true),
                new ClusterMember("node1:5000", FakeRaftHost.There, MemberRole.Voter, IsHealthy: true),
            ],
            node.Coordinator.Members);
    }
}
