using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Telemetry;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Telemetry;

public sealed class ClusterTelemetryTests
{
    [Theory]
    [InlineData("tea", "answered")]
    [InlineData("nothing", "failed")]
    [InlineData("bomb", "failed")]
    public async Task A_forwarded_command_is_measured_with_its_outcome(string item, string outcome)
    {
        using MetricMeasurementRecorder measured = new(ClusterTelemetry.ForwardDuration);
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();

        _ = await Record.ExceptionAsync(async () => _ = await nodes.Follower.Mediator.SendAsync(new Weigh(item)));

        Assert.Contains(Of(outcome), measured.Taken.Select(taken => taken.Tags));
        Assert.All(measured.Taken, taken => Assert.True(taken.Value >= 0));
    }

    [Fact]
    public async Task A_forwarded_command_that_reached_no_node_is_measured_as_not_executed()
    {
        using MetricMeasurementRecorder measured = new(ClusterTelemetry.ForwardDuration);
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);
        nodes.Leader.Host.Follows("http://127.0.0.1:9", LeaderFollowerFixture.Term);

        _ = await nodes.Follower.Mediator.SendAsync(new Weigh("tea")).InTimeAsync();

        Assert.Contains(Of("not_executed"), measured.Taken.Select(taken => taken.Tags));
    }

    [Fact]
    public void A_leader_is_counted_once_in_its_term()
    {
        const string Node = "measured:5000";
        using MetricMeasurementRecorder measured = new(ClusterTelemetry.LeaderChanges);
        using FakeRaftHost host = new($"http://{Node}");
        EmbeddedRaft engine = new(host, TimeProvider.System);
        LeaderChanges changes = new();

        Tell(() => host.Follows(FakeRaftHost.There, term: 1));
        Tell(host.FollowsNobody);
        Tell(() => host.Follows(FakeRaftHost.There, term: 1));
        Tell(() => host.Leads(term: 2));
        Tell(() => host.Leads(term: 3));

        Assert.Equal(3, measured.Taken.Count(taken => taken.Tags == $"{ClusterTelemetry.Node}={Node}"));

        void Tell(Action change)
        {
            change();
            changes.OnStatusChanged(engine.Status);
        }
    }

    private static string Of(string outcome) =>
        $"{ClusterTelemetry.RequestName}={typeof(Weigh).FullName}, {ClusterTelemetry.Outcome}={outcome}";
}

/// <summary>Only these tests send this command, so parallel tests do not affect its measurements.</summary>
internal sealed record Weigh(string Item) : ICommand<string>;

[ForwardToLeader]
internal sealed class WeighHandler : IRequestHandler<Weigh, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Weigh request, CancellationToken cancellationToken) =>
        request.Item switch
        {
            "nothing" => new(CatgaError.NotFound("nothing")),
            "bomb" => throw new InvalidOperationException("It is no tea."),
            _ => new("one pound"),
        };
}
