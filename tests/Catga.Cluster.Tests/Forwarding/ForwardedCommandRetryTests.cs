using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>When a forwarded command is retried, and on which node.</summary>
public sealed class ForwardedCommandRetryTests
{
    [Fact]
    public async Task A_leader_that_is_elected_during_the_delay_of_a_retry_gets_the_command_at_once()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(
            builder => builder.Configuration["Cluster:Forwarding:RetryDelay"] = "01:00:00");
        string gone = FreePortFinder.Endpoints(1)[0];
        nodes.Follower.Host.Follows(gone, LeaderFollowerFixture.Term - 1);
        Task<CatgaResult<string>> sending = nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await Poll.UntilAsync("the first attempt", () => AttemptsAt(gone) > 0);

        nodes.Follower.Host.Follows(nodes.LeaderEndpoint, LeaderFollowerFixture.Term);

        Assert.Equal("ordered tea", (await sending.InTimeAsync()).Value);
        Assert.Equal(1, AttemptsAt(gone));

        int AttemptsAt(string endpoint) =>
            nodes.Follower.Log.Lines.Count(line => line.Contains($"was forwarded to {endpoint}"));
    }

    // The next leader runs a repeat only if it would know the command. The term must therefore be that of the leader
    // that got the first attempt, although the sender may already know a newer one.
    [Fact]
    public async Task A_command_that_the_former_leader_may_have_run_is_not_run_by_the_next_leader()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);
        await using HttpNodeWithFakeRaft next = await HttpNodeWithFakeRaft.StartAsync(FreePortFinder.Endpoints(1)[0]);
        next.Host.Leads(LeaderFollowerFixture.Term + 1);
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        string former = nodes.Follower.Host.Status.LeaderEndpoint!.GetLeftPart(UriPartial.Authority);
        nodes.Follower.Host.Follows(next.Endpoint, LeaderFollowerFixture.Term + 1);
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending = nodes.Follower.Services.GetRequiredService<IClusterForwarder>()
            .ForwardAsync<PlaceOrder, string>(new PlaceOrder("tea"), former, TestContext.Current.CancellationToken);
        await nodes.Leader.Parking.Arrived.InTimeAsync();

        await proxy.DisposeAsync();

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await sending.InTimeAsync()).Error?.Code);
        Assert.Single(nodes.Leader.CallLog.Lines);
        Assert.Empty(next.CallLog.Lines);
        nodes.Leader.Parking.Open();
    }

    [Fact]
    public async Task A_command_that_cannot_be_serialized_has_a_known_outcome()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        CatgaResult<Unit> result = await nodes.Follower.Mediator.SendAsync(new Unwritable()).InTimeAsync();

        Assert.Equal(CatgaErrorCodes.Invalid, result.Error?.Code);
        Assert.Contains("nothing was sent", result.Error!.Message);
    }

    /// <summary>A command with a property that throws an exception.</summary>
    internal sealed record Unwritable : ICommand
    {
        public string Text => throw new FormatException("The text has no format.");
    }

    [ForwardToLeader]
    internal sealed class UnwritableHandler : IRequestHandler<Unwritable, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Unwritable request, CancellationToken cancellationToken) =>
            new(CatgaResult.Success());
    }
}
