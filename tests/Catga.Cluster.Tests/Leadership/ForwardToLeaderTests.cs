using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Leadership;
using Catga.Cluster.Tests.Fakes;
using Catga.Execution;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Leadership;

public sealed class ForwardToLeaderTests
{
    [Fact]
    public async Task A_follower_forwards_the_command_to_the_leader_and_returns_its_result()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows(FakeRaftHost.There, term: 3);
        node.Forwarder.Answering = _ => CatgaError.NotFound("tea");

        CatgaResult<string> result = await node.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("There is no tea.", result.Error?.Message);
        Assert.Equal((new PlaceOrder("tea"), FakeRaftHost.There), (node.Forwarder.Carried[0].Request, node.Forwarder.Carried[0].Leader));
        Assert.Empty(node.CallLog.Lines);
    }

    [Fact]
    public async Task A_forwarder_needs_only_the_overload_without_a_context()
    {
        await using NodeWithFakeRaft node = new(services => services.AddSingleton<IClusterForwarder, AddressForwarder>());
        node.Host.Follows(FakeRaftHost.There, term: 3);

        CatgaResult<string> result = await node.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal(FakeRaftHost.There, result.Value);
    }

    [Fact]
    public async Task A_command_keeps_its_own_id_and_one_without_an_id_gets_a_new_one()
    {
        Guid id = Guid.NewGuid();
        await using NodeWithFakeRaft node = new();
        node.Host.Follows(FakeRaftHost.There, term: 3);

        _ = await node.Mediator.SendAsync(new PlaceOrder("tea", id));
        _ = await node.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal(id, node.Forwarder.Carried[0].Context.CommandId);
        Assert.Equal(7, node.Forwarder.Carried[1].Context.CommandId.Version);
    }

    [Fact]
    public async Task AddForwardToLeaderBehavior_has_the_same_effect_as_the_attribute()
    {
        await using NodeWithFakeRaft node = new(services => services.AddForwardToLeaderBehavior<Greet, string>());
        node.Host.Follows(FakeRaftHost.There, term: 3);

        _ = await node.Mediator.SendAsync(new Greet("Ada"));

        Assert.Equal(new Greet("Ada"), Assert.Single(node.Forwarder.Carried).Request);
    }

    [Fact]
    public async Task The_leader_runs_the_command_locally()
    {
        Guid id = Guid.NewGuid();
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 9);

        CatgaResult<string> result = await node.Mediator.SendAsync(new PlaceOrder("tea", id));

        Assert.Equal("ordered tea", result.Value);
        Assert.Equal([$"tea {id} under 9"], node.CallLog.Lines);
        Assert.Empty(node.Forwarder.Carried);
    }

    [Fact]
    public async Task A_command_waits_while_no_leader_is_known()
    {
        await using NodeWithFakeRaft node = new();
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await Poll.UntilAsync("someone who waits", () => node.Clock.ActiveTimers == 1);

        node.Host.Follows(FakeRaftHost.There, term: 4);

        await sending.InTimeAsync();
        Assert.Equal(FakeRaftHost.There, Assert.Single(node.Forwarder.Carried).Leader);
    }

    [Fact]
    public async Task A_command_fails_when_its_timeout_expires_without_a_leader()
    {
        await using NodeWithFakeRaft node = new();
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await Poll.UntilAsync("someone who waits", () => node.Clock.ActiveTimers == 1);

        node.Clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal("catga.no_leader", (await sending.InTimeAsync()).Error?.Code);
        Assert.Empty(node.Forwarder.Carried);
    }

    [Fact]
    public async Task During_a_hand_over_a_new_command_waits_and_goes_to_the_next_leader()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        IDisposable running = node.Coordinator.Status.LeadershipTerm!.DelayHandOver();
        Task handingOver = node.Coordinator.HandOverAsync().AsTask();
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        node.Clock.Advance(TimeSpan.FromSeconds(4));
        Assert.False(sending.IsCompleted);

        running.Dispose();

        await handingOver.InTimeAsync();
        await sending.InTimeAsync();
        Assert.Equal(FakeRaftHost.There, Assert.Single(node.Forwarder.Carried).Leader);
        Assert.Empty(node.CallLog.Lines);
    }

    [Fact]
    public async Task During_a_hand_over_a_running_command_can_still_send_others()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 3);
        LeadershipTerm leadershipTerm = node.Coordinator.Status.LeadershipTerm!;
        IDisposable running = leadershipTerm.DelayHandOver();
        Task handingOver = node.Coordinator.HandOverAsync().AsTask();

        using (node.Services.GetRequiredService<LeadershipScope>().Enter(leadershipTerm))
            Assert.True((await node.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync()).IsSuccess);

        Assert.Single(node.CallLog.Lines);
        running.Dispose();
        await handingOver.InTimeAsync();
    }

    [Fact]
    public async Task Commands_beyond_MaxWaitingForLeader_are_rejected_immediately()
    {
        await using NodeWithFakeRaft node = new(services => services.AddCatgaCluster(
            options => options.Forwarding.MaxWaitingForLeader = 1));
        Task<CatgaResult<string>> waiting = node.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await Poll.UntilAsync("someone who waits", () => node.Clock.ActiveTimers == 1);

        CatgaResult<string> refused = await node.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync();

        Assert.Equal("catga.no_leader", refused.Error?.Code);
        Assert.False(waiting.IsCompleted);
    }

    [Fact]
    public async Task An_exception_from_the_forwarder_gives_an_unknown_outcome_and_is_not_retried()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows(FakeRaftHost.There, term: 3);
        node.Forwarder.Answering = _ => throw new IOException("The line is dead.");

        CatgaResult<string> result = await node.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("catga.outcome_unknown", result.Error?.Code);
        Assert.Single(node.Forwarder.Carried);
        Assert.Contains(node.Log.Lines, line => line.Contains("unknown whether the request was executed"));
    }

    [Fact]
    public async Task A_node_that_is_elected_while_it_forwards_runs_the_command_if_no_other_node_ran_it()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows(FakeRaftHost.There, term: 3);
        node.Forwarder.Answering = _ =>
        {
            node.Host.Leads(term: 4);
            return new LeaderIsHere(node.Forwarder.Carried[0].Context.CommandId).ToError() with { Message = "A copy." };
        };

        CatgaResult<string> result = await node.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("ordered tea", result.Value);
    }

    [Fact]
    public async Task A_not_leader_error_that_may_come_from_a_handler_does_not_run_the_command_again()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Follows(FakeRaftHost.There, term: 3);
        node.Forwarder.Answering = _ =>
        {
            node.Host.Leads(term: 4);
            return ClusterErrors.NotLeader(FakeRaftHost.There);
        };

        CatgaResult<string> result = await node.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal(ClusterErrorCodes.NotLeader, result.Error?.Code);
        Assert.Empty(node.CallLog.Lines);
    }

    [Fact]
    public async Task A_command_that_a_former_leader_has_not_committed_is_run_by_the_next_leader()
    {
        await using NodeWithFakeRaft node = new(services =>
            services.AddPipelineBehavior<PlaceOrder, string, UncommittedTransaction>(BehaviorOrder.Transaction));
        node.Parking.Close();
        node.Host.Leads(term: 3);
        Guid id = Guid.NewGuid();
        Task<CatgaResult<string>> sending = node.Mediator.SendAsync(new PlaceOrder("tea", id)).AsTask();
        await node.Parking.Arrived.InTimeAsync();

        node.Host.Follows(FakeRaftHost.There, term: 4);
        await Poll.AdvanceUntilAsync(node.Clock.Advance, TimeSpan.FromMilliseconds(5), () => sending.IsCompleted);

        Assert.Equal(id, Assert.Single(node.Forwarder.Carried).Context.CommandId);
    }

    [Fact]
    public async Task A_handler_with_both_attributes_runs_once_under_one_id()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.Leads(term: 9);

        CatgaResult<Unit> result = await node.Mediator.SendAsync(new Restock(3));

        Assert.True(result.IsSuccess);
        Assert.Single(node.CallLog.Lines);
    }

    /// <summary>A transaction that has changed nothing when the leadership ends.</summary>
    private sealed class UncommittedTransaction(CommandScope commands) : IPipelineBehavior<PlaceOrder, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync<TNext>(
            PlaceOrder request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<PlaceOrder, string>
        {
            commands.Running!.Reach(CommandProgress.InTransaction);
            return next.InvokeAsync(request, cancellationToken);
        }
    }

    private sealed class AddressForwarder : IClusterForwarder
    {
        public Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
            TRequest request, string leaderEndpoint, CancellationToken cancellationToken = default)
            where TRequest : IRequest<TResponse> => Task.FromResult(CatgaResult<TResponse>.Success((TResponse)(object)leaderEndpoint));
    }
}
