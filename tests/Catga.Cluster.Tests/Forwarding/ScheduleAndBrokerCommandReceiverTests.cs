using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>Commands from schedules and message brokers, which any node can receive more than once.</summary>
public sealed class ScheduleAndBrokerCommandReceiverTests
{
    [Fact]
    public async Task A_command_that_is_submitted_on_several_nodes_runs_once_on_the_leader()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        CommandContext context = Context(Guid.NewGuid());

        CatgaResult<string>[] answers =
        [
            await ReceiveAsync(nodes.Follower, new PlaceOrder("tea"), context),
            await ReceiveAsync(nodes.Leader, new PlaceOrder("tea"), context),
        ];

        Assert.All(answers, answer => Assert.Equal("ordered tea", answer.Value));
        Assert.Equal([$"tea {context.CommandId} under 5"], nodes.Leader.CallLog.Lines);
        Assert.Empty(nodes.Follower.CallLog.Lines);
    }

    [Fact]
    public async Task A_behavior_that_replaces_the_cancellation_token_does_not_make_it_another_command()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services
            .AddPipelineBehavior<PlaceOrder, string, OwnToken>(BehaviorOrder.Forward - 1));
        CommandContext context = Context(Guid.NewGuid());

        CatgaResult<string> answer = await ReceiveAsync(nodes.Leader, new PlaceOrder("tea"), context);

        Assert.Equal("ordered tea", answer.Value);
        Assert.Equal([$"tea {context.CommandId} under 5"], nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_command_that_needs_no_leader_runs_on_the_node_that_got_it()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        CatgaResult<string> answer = await ReceiveAsync(nodes.Follower, new WhereFrom(), Context(Guid.NewGuid()));

        Assert.Equal("nightly schedule of ann", answer.Value);
        Assert.Single(nodes.Follower.CallLog.Lines);
    }

    private static CommandContext Context(Guid id) => new()
    {
        CommandId = id, Timeout = TimeSpan.FromMinutes(1), Caller = "ann", Origin = "nightly schedule",
    };

    private static Task<CatgaResult<string>> ReceiveAsync(
        HttpNodeWithFakeRaft node, ICommand<string> command, CommandContext context) =>
        node.Services.GetRequiredService<ICommandReceiver>()
            .ReceiveAsync(command, context, TestContext.Current.CancellationToken).AsTask().InTimeAsync();

    private sealed class OwnToken : IPipelineBehavior<PlaceOrder, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync<TNext>(
            PlaceOrder request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<PlaceOrder, string>
        {
            using CancellationTokenSource own = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            return await next.InvokeAsync(request, own.Token);
        }
    }

    internal sealed record WhereFrom : ICommand<string>;

    internal sealed class WhereFromHandler(CommandScope commands, CallLog callLog) : IRequestHandler<WhereFrom, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(WhereFrom request, CancellationToken cancellationToken)
        {
            callLog.Write("asked");
            return new($"{commands.Current!.Origin} of {commands.Current.Caller}");
        }
    }
}
