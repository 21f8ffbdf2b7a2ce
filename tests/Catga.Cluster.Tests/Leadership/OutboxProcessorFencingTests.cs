using Catga.Cluster.Health;
using Catga.Cluster.SingletonTasks;
using Catga.Cluster.Tests.Fakes;
using Catga.Messaging;
using Catga.Outbox;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;

namespace Catga.Cluster.Tests.Leadership;

public sealed class OutboxProcessorFencingTests
{
    private const string Refusal = "Information: The outbox rejected this node";
    private const string Failure = "Error: Singleton task OutboxProcessor failed";

    private readonly IOutboxStore _store = Substitute.For<IOutboxStore>();
    private bool _isFenced = true;

    // A cluster that has lost its data counts its terms from the beginning, but the database still has an old token.
    [Fact]
    public async Task A_leader_that_the_outbox_refuses_reports_it_and_tries_again()
    {
        await using NodeWithFakeRaft node = new();
        AnswerAsTheDatabaseDoes();
        OutboxRelay relay = new(
            _store, Substitute.For<IMessageBus>(), Options.Create(new OutboxRelayOptions()), node.Clock);
        using OutboxProcessor processor = new(
            node.Coordinator, relay, _store, node.Services.GetRequiredService<ILogger<OutboxProcessor>>(), node.Clock);
        await processor.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 1);
        await Poll.UntilAsync("the processor is refused", () => HasLogged(node, Refusal));
        await Poll.UntilAsync("the processor waits for the new leader", () => node.Clock.ActiveTimers == 1);

        node.Clock.Advance(TimeSpan.FromSeconds(10));
        await Poll.UntilAsync("an error in the log", () => HasLogged(node, Failure));
        Assert.Equal(
            "This leader's writes are being rejected. Another relay uses the token 7.", (await CheckAsync(node)).Description);
        _isFenced = false;
        await Poll.UntilAsync("the pause after a failure", () => node.Clock.ActiveTimers == 1);
        node.Clock.Advance(TimeSpan.FromSeconds(1));

        await Poll.UntilAsync(
            "the processor waits for messages",
            () => _store.ReceivedCalls().Any(call => call.GetMethodInfo().Name == nameof(IOutboxStore.WaitForPendingAsync)));
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(node)).Status);
        await processor.StopAsync(CancellationToken.None);
    }

    private static bool HasLogged(NodeWithFakeRaft node, string beginning) =>
        node.Log.Lines.Any(line => line.StartsWith(beginning, StringComparison.Ordinal));

    private static Task<HealthCheckResult> CheckAsync(NodeWithFakeRaft node) =>
        ActivatorUtilities.CreateInstance<ClusterHealthCheck>(node.Services).CheckHealthAsync(new HealthCheckContext());

    private void AnswerAsTheDatabaseDoes()
    {
#pragma warning disable CA2012 // The calls only tell the substitute which methods are meant.
        _store.ClaimAsync(Arg.Any<FencingToken>(), Arg.Any<int>(), Arg.Any<CancellationToken>())
            .Returns(_ => new ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>>(
                _isFenced
                    ? new CatgaError(CatgaErrorCodes.Fenced, "Another relay uses the token 7.")
                    : CatgaResult<IReadOnlyList<OutboxMessage>>.Success([])));
        _store.WaitForPendingAsync(Arg.Any<FencingToken>(), Arg.Any<CancellationToken>())
            .Returns(static call => WaitAsync(call.Arg<CancellationToken>()));
#pragma warning restore CA2012
    }

    private static async ValueTask<CatgaResult<Unit>> WaitAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        return CatgaResult.Success();
    }
}
