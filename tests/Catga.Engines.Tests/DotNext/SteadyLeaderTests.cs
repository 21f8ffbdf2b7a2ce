using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Cluster.Engines;
using Catga.Engines.Tests.Harness;
using Catga.TestKit.Waiting;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Extensions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.DotNext;

/// <summary>DotNext with the default settings: a timeout of 150 ms, and no folder.</summary>
[Trait("Kind", "Elections")]
public sealed class SteadyLeaderTests : IAsyncDisposable
{
    private readonly ManuallyStartedTestCluster _nodes = new();
    private volatile Fault _fault = static (_, _) => Task.CompletedTask;

    /// <summary>Runs after a node has handled a request, and before its sender gets the response.</summary>
    private delegate Task Fault(HttpRequestMessage request, CancellationToken cancellationToken);

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task A_leader_waits_for_a_heartbeat_that_takes_three_election_timeouts()
    {
        await Task.WhenAll(StartAsync(0, members: 2), StartAsync(1, members: 2, isStandby: true));
        await _nodes.WaitForLeaderAsync();
        TaskCompletionSource<bool> isAbandoned = new();

        _fault = async (request, cancellationToken) =>
        {
            if (PeerGuard.FindMessageType(request) is "AppendEntries" && !isAbandoned.Task.IsCompleted)
            {
                await Poll.LastAsync(TimeSpan.FromMilliseconds(450));
                isAbandoned.TrySetResult(cancellationToken.IsCancellationRequested);
            }
        };

        Assert.False(await isAbandoned.Task.InTimeAsync());
    }

    // The lease lasts nine seconds from the request, so two remain. A faster clock would leave too little room for noise.
    [Fact]
    public async Task A_leader_keeps_a_lease_whose_first_confirmation_was_slow()
    {
        Lazy<Task> coldStart = new(() => Poll.LastAsync(TimeSpan.FromSeconds(7)));
        IClusterEngine leader = EngineOf(await StartAsync(0, members: 2, timeout: "00:00:10"));
        _fault = (request, _) => PeerGuard.FindMessageType(request) is "AppendEntries" && leader.Status.CommitIndex > 0
            ? coldStart.Value
            : Task.CompletedTask;
        await StartAsync(1, members: 2, isStandby: true, timeout: "00:00:10");
        await Poll.UntilAsync("a lease is confirmed", () => leader.Leadership is not null, TimeSpan.FromMinutes(1));
        EngineLeadership? first = leader.Leadership;

        await Poll.LastAsync(TimeSpan.FromSeconds(4));

        Assert.True(coldStart.Value.IsCompleted);
        Assert.Equal(first, leader.Leadership);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Suite", "Scenario")]
    public async Task A_node_that_hands_over_stays_out_of_elections_until_the_other_one_wins_or_cannot(bool canWin)
    {
        WebApplication[] nodes = await Task.WhenAll(
            StartAsync(0, members: 2, timeout: "00:00:01"), StartAsync(1, members: 2, timeout: "00:00:01"));
        await Poll.UntilAsync("both nodes are healthy", () => nodes.All(node => EngineOf(node).Status.Members.Count(member => member.IsHealthy) == 2));
        WebApplication former = await _nodes.WaitForLeaderAsync();
        var mode = (IStandbyModeSupport)former.Services.GetRequiredService<IRaftCluster>();
        int port = new Uri(EngineOf(former).Status.Endpoint).Port;
        Fault losesVotes = (request, _) => request.RequestUri!.Port == port && PeerGuard.FindMessageType(request) is "PreVote"
            ? throw new HttpRequestException("The vote is lost.")
            : Task.CompletedTask;
        Fault none = _fault;
        _fault = losesVotes;

        Assert.Null((await ManuallyStartedTestCluster.CoordinatorOf(former).HandOverAsync(cancellationToken: TestContext.Current.CancellationToken)).Error);

        Assert.True(mode.Standby);
        Assert.All(EngineOf(former).Status.Members, member => Assert.Equal(MemberRole.Voter, member.Role));
        _fault = canWin ? none : losesVotes;
        Assert.Equal(canWin, await _nodes.WaitForLeaderAsync() != former);
        await Poll.UntilAsync("the former leader can lead again", () => !mode.Standby);
    }

    [Fact]
    public async Task A_leader_that_stops_knows_its_successor_until_its_last_request_ends()
    {
        WebApplication[] nodes = await Task.WhenAll(Enumerable.Range(0, 3).Select(number => StartAsync(number, members: 3)));
        await Poll.UntilAsync("all nodes are healthy", () => nodes.All(node => EngineOf(node).Status.Members.Count(member => member.IsHealthy) == 3));
        WebApplication former = await _nodes.WaitForLeaderAsync();
        string own = EngineOf(former).Status.Endpoint;

        await former.StopAsync(TestContext.Current.CancellationToken);

        Assert.Contains(ManuallyStartedTestCluster.CoordinatorOf(former).LeaderEndpoint, _nodes.Endpoints.Except([own]));
    }

    [Fact]
    public async Task A_member_that_never_responds_does_not_prevent_an_election()
    {
        int silent = new Uri(_nodes.Endpoints[2]).Port;
        _fault = (request, cancellationToken) =>
            request.RequestUri!.Port == silent ? new TaskCompletionSource().Task.WaitAsync(cancellationToken) : Task.CompletedTask;

        await StartAsync(2, members: 3, isStandby: true);
        await Task.WhenAll(StartAsync(0, members: 3), StartAsync(1, members: 3));

        await _nodes.WaitForLeaderAsync();
    }

    [Fact]
    public async Task A_follower_keeps_getting_heartbeats_after_its_response_to_a_snapshot_is_lost()
    {
        // The leader must stay the same, because a new one would not repeat the snapshot.
        await Task.WhenAll(StartAsync(0, members: 3), StartAsync(1, members: 3, isStandby: true));
        IClusterEngine leader = EngineOf(await _nodes.WaitForLeaderAsync());
        await Poll.UntilAsync("an entry is committed", () => leader.Status.CommitIndex > 0);
        int late = new Uri(_nodes.Endpoints[2]).Port;
        long lostIn = 0;
        TaskCompletionSource recovered = new();
        _fault = (request, _) =>
        {
            string? type = request.RequestUri!.Port == late ? PeerGuard.FindMessageType(request) : null;
            long term = leader.Status.Term;
            if (type is "InstallSnapshot" && Interlocked.Exchange(ref lostIn, term) != term)
                throw new HttpRequestException("The response is late.");
            if (type is "AppendEntries" && Volatile.Read(ref lostIn) > 0)
                recovered.TrySetResult();
            return Task.CompletedTask;
        };

        WebApplication follower = await StartAsync(2, members: 3, isStandby: true);

        await recovered.Task.InTimeAsync();
        await Poll.UntilAsync("the follower knows the leader", () => EngineOf(follower).Status.LeaderEndpoint == _nodes.Endpoints[0]);
    }

    [Fact]
    public async Task A_standby_elects_the_only_other_node_again_after_each_restart()
    {
        IClusterEngine standby = EngineOf(await StartAsync(1, members: 2, isStandby: true));

        for (int start = 0; start < 3; start++)
        {
            WebApplication node = await StartAsync(0, members: 2);

            await _nodes.WaitForLeaderAsync();
            await Poll.UntilAsync("the standby follows it", () => standby.Status is { LeaderEndpoint: not null, CommitIndex: > 0 });
            await _nodes.StopAsync(node);
        }
    }

    private static IClusterEngine EngineOf(WebApplication node) => node.Services.GetRequiredService<IClusterEngine>();

    private Task<WebApplication> StartAsync(int number, int members, bool isStandby = false, string? timeout = null) => _nodes.StartAsync(number, members, builder =>
    {
        foreach (string setting in (string[])["PersistentStatePath", "HeartbeatInterval"])
            builder.Configuration[$"Cluster:{setting}"] = null;
        builder.Configuration["Cluster:ElectionTimeout"] = timeout;
        builder.Configuration["Cluster:Standby"] = $"{isStandby}";
        builder.Configuration["Cluster:HandOverTimeout"] = "00:00:00";
        builder.Services.AddDotNextEngine().AddCatgaCluster();
        builder.Services.AddHttpClient(PeerSigner.ClientName).AddHttpMessageHandler(() => new Network(this));
    });

    private sealed class Network(SteadyLeaderTests test) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            await test._fault(request, cancellationToken);
            return response;
        }
    }
}
