using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Leadership;

public sealed class LeaderOnlyTests
{
    [Fact]
    public async Task A_follower_rejects_the_command_with_the_documented_message()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows("http://leader:5000", term: 3);

        CatgaResult<string> result = await node.Mediator.SendAsync(new CloseShop("night"));

        Assert.Equal("catga.not_leader", result.Error!.Code);
        Assert.Equal("This node is not the leader. Leader: http://leader:5000", result.Error.Message);
        Assert.Empty(node.CallLog.Lines);
    }

    [Fact]
    public async Task Registering_the_behavior_has_the_same_effect_as_the_attribute()
    {
        await using NodeWithFakeRaft node = new(services => services.AddLeaderOnlyBehavior<Greet, string>());
        node.Host.Follows(FakeRaftHost.There, term: 3);

        CatgaResult<string> result = await node.Mediator.SendAsync(new Greet("Ada"));

        Assert.Equal("This node is not the leader. Leader: http://node1:5000", result.Error?.Message);
    }

    [Fact]
    public async Task Without_a_leader_the_error_says_that_there_is_none()
    {
        await using NodeWithFakeRaft node = new();

        CatgaResult<string> result = await node.Mediator.SendAsync(new CloseShop("night"));

        Assert.Equal("This node is not the leader. Leader: none", result.Error?.Message);
    }

    [Fact]
    public async Task The_leader_runs_the_handler_which_reads_its_term_as_fencing_token()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 7);

        CatgaResult<string> result = await node.Mediator.SendAsync(new CloseShop("night"));

        Assert.Equal("closed", result.Value);
        Assert.Equal(["close night under 7"], node.CallLog.Lines);
    }

    [Fact]
    public async Task An_expired_lease_rejects_the_command_even_before_its_timer_fires()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 7);
        node.Host.LeaseHolds = false;

        CatgaResult<string> result = await node.Mediator.SendAsync(new CloseShop("night"));

        Assert.Equal(ClusterErrorCodes.NotLeader, result.Error?.Code);
        Assert.False(node.Coordinator.IsLeader);
    }

    [Fact]
    public async Task A_handler_is_cancelled_when_leadership_ends_and_its_caller_gets_an_unknown_outcome()
    {
        await using NodeWithFakeRaft node = new();
        node.Parking.Close();
        node.Host.Leads(term: 7);
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new CloseShop("night")).AsTask();
        await node.Parking.Arrived.InTimeAsync();

        node.Host.Loses();

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await sending.InTimeAsync()).Error?.Code);
    }

    [Fact]
    public async Task A_slightly_late_lease_renewal_cancels_no_work_because_no_other_node_has_led()
    {
        await using NodeWithFakeRaft node = new();
        node.Parking.Close();
        node.Host.Leads(term: 7);
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new CloseShop("night")).AsTask();
        await node.Parking.Arrived.InTimeAsync();

        node.Host.Lapses();
        Assert.False(node.Coordinator.IsLeader);
        node.Host.Leads(term: 7);
        node.Clock.Advance(TimeSpan.FromSeconds(1));
        node.Parking.Open();

        Assert.Equal("closed", (await sending.InTimeAsync()).Value);
    }

    [Fact]
    public async Task A_lease_that_is_not_renewed_promptly_cancels_the_work()
    {
        await using NodeWithFakeRaft node = new();
        node.Parking.Close();
        node.Host.Leads(term: 7);
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new CloseShop("night")).AsTask();
        await node.Parking.Arrived.InTimeAsync();

        node.Host.Lapses();
        node.Clock.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await sending.InTimeAsync()).Error?.Code);
    }

    [Fact]
    public async Task The_outcome_is_unknown_if_the_handler_returns_after_leadership_has_ended()
    {
        await using NodeWithFakeRaft node = new();
        node.Parking.Close();
        node.Parking.HeedsCancellation = false;
        node.Host.Leads(term: 7);
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new CloseShop("night")).AsTask();
        await node.Parking.Arrived.InTimeAsync();
        node.Host.Loses();

        node.Parking.Open();

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await sending.InTimeAsync()).Error?.Code);
    }

    [Fact]
    public async Task Cancellation_by_the_caller_is_still_thrown_as_an_exception()
    {
        await using NodeWithFakeRaft node = new();
        using CancellationTokenSource caller = new();
        node.Parking.Close();
        node.Host.Leads(term: 7);
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new CloseShop("night"), caller.Token).AsTask();
        await node.Parking.Arrived.InTimeAsync();

        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
    }

    [Fact]
    public async Task A_cluster_that_lost_its_state_returns_the_state_lost_error()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Enters(ClusterPhase.StateLost);

        CatgaResult<string> result = await node.Mediator.SendAsync(new CloseShop("night"));

        Assert.Equal("catga.state_lost", result.Error?.Code);
    }
}
