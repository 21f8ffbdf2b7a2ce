using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Execution;
using Catga.Raft;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

public sealed class ForwardingTests
{
    [Fact]
    public async Task A_command_sent_to_a_follower_runs_on_the_leader_and_returns_its_result()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        Guid id = Guid.NewGuid();

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea", id));

        Assert.Equal("ordered tea", result.Value);
        Assert.Equal([$"tea {id} under 5"], nodes.Leader.CallLog.Lines);
        Assert.Empty(nodes.Follower.CallLog.Lines);
    }

    [Fact]
    public async Task Attempts_that_have_no_time_left_do_not_block_later_commands()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        var transport = nodes.Follower.Services.GetRequiredService<Catga.Cluster.Forwarding.Sending.ICommandTransport>();

        for (int attempt = 0; attempt < 3; attempt++)
        {
            var late = await transport.SendAsync(nodes.LeaderEndpoint, new(), TimeSpan.FromMilliseconds(-5), TestContext.Current.CancellationToken);
            Assert.Equal(ClusterErrorCodes.NoLeader, late.Error?.Code);
        }

        Assert.Equal("ordered tea", (await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"))).Value);
    }

    [Fact]
    public async Task An_error_from_the_handler_is_returned_unchanged()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("nothing"));

        Assert.Equal(CatgaError.NotFound("nothing"), result.Error);
    }

    [Fact]
    public async Task An_exception_from_a_handler_arrives_with_its_type_message_and_stack_trace()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        InvalidOperationException thrown = await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await nodes.Follower.Mediator.SendAsync(new PlaceOrder("bomb")));

        Assert.Equal("A secret of the shop.", thrown.Message);
        Assert.Contains("PlaceOrderHandler", thrown.StackTrace);
    }

    [Fact]
    public async Task A_registered_conversion_decides_how_an_exception_arrives()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services
            .AddForwardedException<InvalidOperationException, string>(
                thrown => thrown.Message[..8], message => new InvalidOperationException(message)));

        InvalidOperationException thrown = await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await nodes.Follower.Mediator.SendAsync(new PlaceOrder("bomb")));

        Assert.Equal("A secret", thrown.Message);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_repeated_id_gets_the_recorded_response()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        PlaceOrder order = new("tea", Guid.NewGuid());

        CatgaResult<string> first = await nodes.Follower.Mediator.SendAsync(order);
        CatgaResult<string> second = await nodes.Follower.Mediator.SendAsync(order);

        Assert.Equal(first, second);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Theory]
    [InlineData("bomb", 3)]
    [InlineData("nothing", 1)]
    [InlineData("tea", 1)]
    public async Task A_resend_runs_the_handler_again_only_after_an_exception(string item, int calls)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        PlaceOrder order = new(item, Guid.NewGuid());
        string first = await SendAsync();

        for (int resend = 0; resend < 2; resend++)
            Assert.Equal(first, await SendAsync());

        Assert.Equal(calls, nodes.Leader.CallLog.Lines.Length);

        async Task<string> SendAsync()
        {
            CatgaResult<string> result = default;
            return (await Record.ExceptionAsync(async () => result = await nodes.Follower.Mediator.SendAsync(order)))?.Message ?? $"{result}";
        }
    }

    [Fact]
    public async Task The_same_id_for_another_command_is_refused()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        Guid id = Guid.NewGuid();
        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea", id));

        CatgaResult<string> other = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("coffee", id));

        Assert.Equal(ClusterErrorCodes.IdReused, other.Error?.Code);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_command_is_resent_without_requiring_a_stored_reply_if_the_leader_cannot_store_one()
    {
        int nodesBuilt = 0;
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder =>
        {
            // The follower is built second, and runs a newer version of the program.
            if (++nodesBuilt == 2)
            {
                builder.Services
                    .AddPipelineBehavior<PlaceOrder, string, TransactionalBehavior<PlaceOrder, string>>(
                        BehaviorOrder.Transaction)
                    .AddSingleton<ITransactionRunner, Recording>()
                    .AddSingleton<IRecordsReplies, Recording>();
            }
        });

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("ordered tea", result.Value);
        Assert.Single(nodes.Leader.CallLog.Lines);
        Assert.Contains(nodes.Follower.Log.Lines, line => line.Contains("NotRecordable"));
    }

    [Fact]
    public async Task A_repeat_of_a_running_command_joins_it()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        PlaceOrder order = new("tea", Guid.NewGuid());
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> first = nodes.Follower.Mediator.SendAsync(order).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();
        Task<CatgaResult<string>> second = nodes.Follower.Mediator.SendAsync(order).AsTask();

        nodes.Leader.Parking.Open();

        Assert.Equal("ordered tea", (await first.InTimeAsync()).Value);
        Assert.Equal("ordered tea", (await second.InTimeAsync()).Value);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_retry_after_a_broken_connection_joins_the_running_command()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending = nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();
        proxy.Break();
        await Poll.UntilAsync("the attempt has failed", () => nodes.Follower.Log.Lines.Any(line => line.Contains("was forwarded to")));

        nodes.Leader.Parking.Open();

        Assert.Equal("ordered tea", (await sending.InTimeAsync()).Value);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_retry_joins_the_running_command_even_during_a_hand_over()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder =>
        {
            builder.Configuration["Cluster:Forwarding:MaxRetries"] = "100";
            builder.Configuration["Cluster:HandOverTimeout"] = "00:01:00";
        });
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending = nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();

        // Only the node that started the command can still respond, and it never leads again.
        nodes.Leader.Host.Transferring = () =>
        {
            nodes.Leader.Host.Loses();
            return new(RefusalReason.Busy, null, new(LeaderFollowerFixture.Term));
        };
        Task<CatgaResult<Unit>> handingOver = nodes.Leader.Services.GetRequiredService<IClusterCoordinator>()
            .HandOverAsync(cancellationToken: TestContext.Current.CancellationToken).AsTask();
        int before = CountAttempts();
        proxy.Break();
        await Poll.UntilAsync("the attempt has failed", () => CountAttempts() > before);
        nodes.Leader.Parking.Open();

        Assert.Equal("ordered tea", (await sending.InTimeAsync()).Value);
        _ = await handingOver.InTimeAsync();
        Assert.Single(nodes.Leader.CallLog.Lines);

        int CountAttempts() => nodes.Follower.Log.Lines.Count(line => line.Contains("was forwarded to"));
    }

    [Fact]
    public async Task A_leader_that_is_deposed_while_the_handler_runs_leaves_the_outcome_unknown()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending = nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();

        nodes.Leader.Host.Loses();

        Assert.Equal("catga.outcome_unknown", (await sending.InTimeAsync()).Error?.Code);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_follower_does_not_forward_a_forwarded_command_again()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);
        nodes.Leader.Host.Follows("http://127.0.0.1:9", term: LeaderFollowerFixture.Term);

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync();

        Assert.Equal("catga.no_leader", result.Error?.Code);
        Assert.Empty(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_command_for_an_unreachable_leader_is_reported_as_not_executed()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);
        await nodes.Leader.DisposeAsync();

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync();

        Assert.Equal("catga.no_leader", result.Error?.Code);
    }

    [Fact]
    [Trait("Kind", "RealTime")]
    public async Task The_deadline_of_a_given_context_is_forwarded_and_cancels_the_handler()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder =>
        {
            builder.Configuration["Cluster:Forwarding:Timeout"] = "00:00:00.500";
            builder.Configuration["Cluster:Forwarding:AttemptTimeout"] = "00:00:00.500";
        });

        // A new process can use up the time before it sends its first command, whose outcome is then certain.
        await Poll.UntilAsync("a first command", async () => (await nodes.Follower.Mediator.SendAsync(new PlaceOrder("milk"))).IsSuccess);
        nodes.Leader.Parking.Close();

        CatgaResult<string> result = await nodes.Follower.Services.GetRequiredService<IClusterForwarder>().ForwardAsync<PlaceOrder, string>(
            new("tea"), nodes.LeaderEndpoint, new() { CommandId = Guid.NewGuid(), Timeout = TimeSpan.FromMilliseconds(500) }, Deadline.Token);

        Assert.Equal("catga.outcome_unknown", result.Error?.Code);
        Assert.Contains("Cluster:Forwarding:Timeout", result.Error?.Message);
    }

    [Fact]
    public async Task A_command_over_the_limit_is_not_sent()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(
            builder => builder.Configuration["Cluster:Forwarding:MaxRequestBytes"] = "1024");

        CatgaResult<string> result =
            await nodes.Follower.Mediator.SendAsync(new PlaceOrder(new string('x', 2000))).InTimeAsync();

        Assert.Equal("catga.too_large", result.Error?.Code);
        Assert.Empty(nodes.Leader.CallLog.Lines);
    }

    /// <summary>A transaction runner that claims to store replies.</summary>
    private sealed class Recording : ITransactionRunner, IRecordsReplies
    {
        public ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
            Type requestType,
            Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
            TState state,
            CancellationToken cancellationToken) => handler(state, cancellationToken);
    }
}
