using Catga.Cluster.Forwarding;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>The leader changes after an attempt has ended without a response.</summary>
public sealed class LostResponseDuringFailoverTests
{
    public enum Successor
    {
        Sender,
        ThirdNode,
        FormerLeader,
    }

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Successor.Sender)]
    [InlineData(Successor.ThirdNode)]
    [InlineData(Successor.FormerLeader)]
    public async Task A_command_that_completes_between_two_attempts_during_a_hand_over_returns_its_result(Successor successor)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(RetryOnlyOnNewLeader);
        await using HttpNodeWithFakeRaft third = await HttpNodeWithFakeRaft.StartAsync(FreePortFinder.Endpoints(1)[0]);
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        Task<CatgaResult<string>> sending = await LoseAnswerAsync(nodes, proxy, new PlaceOrder("tea"));

        await HandOverAsync(nodes.Leader);
        Elect(successor, nodes, third);

        Assert.Equal("ordered tea", (await sending.InTimeAsync()).Value);
        Assert.Single([.. nodes.Leader.CallLog.Lines, .. nodes.Follower.CallLog.Lines, .. third.CallLog.Lines]);
    }

    [Fact]
    public async Task A_node_that_stops_after_a_hand_over_waits_for_a_sender_that_is_between_two_attempts()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(RetryOnlyOnNewLeader);
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        Task<CatgaResult<string>> sending = await LoseAnswerAsync(nodes, proxy, new PlaceOrder("tea"));
        await Poll.UntilAsync(
            "the leader to notice that the sender has left",
            () => nodes.Leader.Log.Lines.Any(line => line.Contains("stopped waiting")));
        await HandOverAsync(nodes.Leader);
        using CancellationTokenSource shutdown = new();

        Task stopping = nodes.Leader.StopAsync(shutdown.Token);
        nodes.Follower.Host.Leads(LeaderFollowerFixture.Term + 1);

        Assert.Equal("ordered tea", (await sending.InTimeAsync()).Value);
        Assert.False(stopping.IsCompleted);
        await shutdown.CancelAsync();
        await Task.WhenAny(stopping).InTimeAsync();
    }

    [Theory]
    [InlineData(Successor.Sender)]
    [InlineData(Successor.ThirdNode)]
    public async Task The_error_after_a_leader_crash_names_the_broken_connection(Successor successor)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(RetryOnlyOnNewLeader);
        await using HttpNodeWithFakeRaft third = await HttpNodeWithFakeRaft.StartAsync(FreePortFinder.Endpoints(1)[0]);
        Task<CatgaResult<string>> sending;
        await using (TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes))
            sending = await LoseAnswerAsync(nodes, proxy, new PlaceOrder("tea"));
        string? crashed = CoordinatorOf(nodes.Follower).LeaderEndpoint;

        Elect(successor, nodes, third);

        CatgaError error = (await sending.InTimeAsync()).Error!;
        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, error.Code);
        Assert.Matches($"^{crashed} [^.]*connection", error.Message);
        Assert.DoesNotContain("Timeout", error.Message);
        Assert.Empty(nodes.Follower.CallLog.Lines.Concat(third.CallLog.Lines));
        nodes.Leader.Parking.Open();
    }

    [Theory]
    [InlineData(Successor.Sender)]
    [InlineData(Successor.ThirdNode)]
    public async Task A_repeatable_command_runs_again_on_the_next_leader(Successor successor)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(RetryOnlyOnNewLeader);
        await using HttpNodeWithFakeRaft third = await HttpNodeWithFakeRaft.StartAsync(FreePortFinder.Endpoints(1)[0]);
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        Task<CatgaResult<string>> sending = await LoseAnswerAsync(nodes, proxy, new AskName());

        HttpNodeWithFakeRaft next = Elect(successor, nodes, third);

        Assert.Equal(CoordinatorOf(next).NodeId, (await sending.InTimeAsync()).Value);
        nodes.Leader.Parking.Open();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeatable_command_runs_again_if_its_leader_is_deposed(bool isSentOnLeader)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending =
            (isSentOnLeader ? nodes.Leader : nodes.Follower).Mediator.SendAsync(new AskName(), TestToken).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();

        nodes.Leader.Host.Follows(nodes.Follower.Endpoint, LeaderFollowerFixture.Term + 1);
        nodes.Follower.Host.Leads(LeaderFollowerFixture.Term + 1);

        Assert.Equal(CoordinatorOf(nodes.Follower).NodeId, (await sending.InTimeAsync()).Value);
    }

    private static void RetryOnlyOnNewLeader(WebApplicationBuilder builder)
    {
        builder.Configuration["Cluster:Forwarding:RetryDelay"] = "01:00:00";
        builder.Configuration["Cluster:Forwarding:AttemptTimeout"] = "00:01:00";
        builder.Configuration["Cluster:HandOverTimeout"] = "00:01:00";
    }

    private static IClusterCoordinator CoordinatorOf(HttpNodeWithFakeRaft node) =>
        node.Services.GetRequiredService<IClusterCoordinator>();

    /// <summary>Sends a command, and breaks the connection while its handler waits.</summary>
    private static async Task<Task<CatgaResult<string>>> LoseAnswerAsync<TCommand>(
        LeaderFollowerFixture nodes, TamperingProxy proxy, TCommand command)
        where TCommand : IRequest<string>
    {
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending = nodes.Follower.Mediator.SendAsync<TCommand, string>(command).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();
        proxy.Break();
        await Poll.UntilAsync(
            "the end of the attempt", () => nodes.Follower.Log.Lines.Any(line => line.Contains("was forwarded to")));
        return sending;
    }

    /// <summary>Lets the waiting handler finish during a hand-over.</summary>
    private static async Task HandOverAsync(HttpNodeWithFakeRaft leader)
    {
        // A successful transfer would make the fake follow a node that does not exist.
        leader.Host.Transferring = () =>
        {
            leader.Host.Loses();
            return new(RefusalReason.Busy, null, new(LeaderFollowerFixture.Term));
        };
        Task<CatgaResult<Unit>> handingOver = CoordinatorOf(leader).HandOverAsync(cancellationToken: TestToken).AsTask();
        leader.Parking.Open();
        _ = await handingOver.InTimeAsync();
    }

    private static HttpNodeWithFakeRaft Elect(Successor successor, LeaderFollowerFixture nodes, HttpNodeWithFakeRaft third)
    {
        HttpNodeWithFakeRaft next = successor switch
        {
            Successor.Sender => nodes.Follower,
            Successor.ThirdNode => third,
            _ => nodes.Leader,
        };
        next.Host.Leads(LeaderFollowerFixture.Term + 1);
        if (next != nodes.Follower)
            nodes.Follower.Host.Follows(next.Endpoint, LeaderFollowerFixture.Term + 1);
        return next;
    }

    internal sealed record AskName : ICommand<string>, IIdempotentRequest;

    [ForwardToLeader]
    internal sealed class AskNameHandler(IClusterCoordinator cluster, Parking parking) : IRequestHandler<AskName, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(AskName request, CancellationToken cancellationToken)
        {
            await parking.StopAsync(cancellationToken);
            return cluster.NodeId;
        }
    }
}
