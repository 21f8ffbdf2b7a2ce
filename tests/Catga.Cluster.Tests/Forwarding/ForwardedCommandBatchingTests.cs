using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Catga.Cluster.Telemetry;
using Catga.Cluster.Tests.Fakes;
using Catga.Telemetry;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>Concurrent commands share one HTTP request without affecting each other.</summary>
public sealed class ForwardedCommandBatchingTests
{
    [Fact]
    public async Task Concurrent_commands_share_a_request_and_each_gets_its_own_response()
    {
        RequestCountingHttpHandler sent = new();
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(CountIn(sent));
        string[] items = [.. Enumerable.Range(0, 500).Select(number => $"tea {number}")];
        sent.Close();

        Task<CatgaResult<string>>[] sending =
            [.. items.Select(item => nodes.Follower.Mediator.SendAsync(new PlaceOrder(item)).AsTask())];
        sent.Open();
        CatgaResult<string>[] results = await Task.WhenAll(sending).InTimeAsync();

        Assert.Equal(items.Select(item => $"ordered {item}"), results.Select(result => result.Value));
        Assert.Equal(500, nodes.Leader.CallLog.Lines.Length);
        Assert.InRange(sent.Requests, 1, 50);
    }

    [Fact]
    public async Task The_request_of_a_lone_command_after_a_batch_belongs_to_its_senders_trace()
    {
        RequestCountingHttpHandler sent = new();
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(CountIn(sent));
        sent.Close();
        Task[] batch = [.. Enumerable.Range(0, 500).Select(_ => nodes.Follower.Mediator.SendAsync(new Restock(1)).AsTask())];
        sent.Open();
        await Task.WhenAll(batch).InTimeAsync();
        using Activity cause = new("cause");
        cause.Start();

        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Contains(cause.TraceId, sent.Traces);
    }

    [Fact]
    public async Task The_first_command_of_a_node_leaves_no_refused_request_in_its_trace()
    {
        RequestCountingHttpHandler sent = new();
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(CountIn(sent));

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("ordered tea", result.Value);
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK], sent.Answers);
    }

    [Fact]
    public async Task A_forwarded_command_carries_its_trace_context()
    {
        ConcurrentQueue<Activity> seen = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => source.Name == CatgaTelemetry.ActivitySourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = seen.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        using Activity cause = new("cause") { TraceStateString = "shop=7" };
        cause.Start();

        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        await Poll.UntilAsync("both parts of the trace", () => Seen().Length == 2);
        Activity sent = Assert.Single(Seen(), one => one.Kind == ActivityKind.Client);
        Activity run = Assert.Single(Seen(), one => one.Kind == ActivityKind.Server);
        Assert.Equal((cause.SpanId, sent.SpanId), (sent.ParentSpanId, run.ParentSpanId));
        Assert.Equal("shop=7", run.TraceStateString);
        Assert.All(Seen(), one => Assert.Equal(
            ($"{ClusterTelemetry.ForwardActivity} {typeof(PlaceOrder).FullName}", "answered"),
            (one.OperationName, one.GetTagItem(ClusterTelemetry.Outcome))));

        Activity[] Seen() => [.. seen.Where(one => one.TraceId == cause.TraceId)];
    }

    [Fact]
    public async Task Slow_commands_do_not_keep_later_ones_from_being_sent()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>>[] slow =
            [.. Enumerable.Range(0, 10).Select(_ => nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask())];
        await nodes.Leader.Parking.Arrived.InTimeAsync();

        CatgaResult<Unit> other = await nodes.Follower.Mediator.SendAsync(new Restock(1)).InTimeAsync();

        Assert.True(other.IsSuccess);
        Assert.All(slow, each => Assert.False(each.IsCompleted));
        nodes.Leader.Parking.Open();
        Assert.All(await Task.WhenAll(slow).InTimeAsync(), each => Assert.Equal("ordered tea", each.Value));
    }

    [Fact]
    public async Task A_stopping_leader_responds_to_the_commands_that_it_has_started()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder =>
        {
            // The test completes the command, so no timeout may end it first.
            LeaderFollowerFixture.Impatient(builder);
            builder.Configuration["Cluster:Forwarding:AttemptTimeout"] = "00:01:00";
            builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromMinutes(5));
        });
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> begun = nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();
        Task stopping = nodes.Leader.StopAsync();

        IClusterCoordinator leader = nodes.Leader.Services.GetRequiredService<IClusterCoordinator>();
        await Poll.UntilAsync("the hand-over has begun", () => !leader.IsLeader);
        nodes.Leader.Parking.Open();

        Assert.Equal("ordered tea", (await begun.InTimeAsync()).Value);
        await stopping.InTimeAsync();
    }

    [Fact]
    public async Task An_idle_connection_does_not_keep_a_node_from_stopping()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services.Configure<HostOptions>(
            host => host.ShutdownTimeout = TimeSpan.FromMinutes(5)));
        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        await nodes.Leader.StopAsync().InTimeAsync();
    }

    [Fact]
    public async Task A_restarted_leader_gets_the_next_command()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        await nodes.RestartLeaderAsync(LeaderFollowerFixture.Term + 1);
        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("salt")).InTimeAsync();

        Assert.Equal("ordered salt", result.Value);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task After_a_broken_connection_the_next_attempt_gets_the_result_of_the_command_already_sent()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        nodes.Leader.Parking.Close();
        Task<CatgaResult<string>> sending = nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).AsTask();
        await nodes.Leader.Parking.Arrived.InTimeAsync();

        proxy.Break();
        nodes.Leader.Parking.Open();

        Assert.Equal("ordered tea", (await sending.InTimeAsync()).Value);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Fact]
    public async Task A_tampered_response_is_rejected_and_the_next_attempt_gets_the_correct_one()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        await using TamperingProxy proxy = await TamperingProxy.BeforeAsync(nodes);
        proxy.ChangeNextAnswer();

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea")).InTimeAsync();

        Assert.Equal("ordered tea", result.Value);
        Assert.Single(nodes.Leader.CallLog.Lines);
        Assert.True(proxy.HasChanged);
        Assert.Contains(nodes.Follower.Log.Lines, line => line.Contains("A response has an invalid signature"));
    }

    // An application configures the client that the nodes use like any other.
    private static Action<WebApplicationBuilder> CountIn(RequestCountingHttpHandler handler)
    {
        int nodesBuilt = 0;
        return builder =>
        {
            // The follower is built second.
            if (++nodesBuilt == 2)
                builder.Services.AddHttpClient(ForwardingOptions.HttpClientName).AddHttpMessageHandler(() => handler);
        };
    }
}
