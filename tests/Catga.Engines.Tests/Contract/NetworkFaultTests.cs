using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Cluster.Engines;
using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.Contract;

/// <summary>DotNext nodes whose requests to each other fail or are late.</summary>
[Trait("Kind", "Elections")]
public sealed class NetworkFaultTests : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-dotnext-");
    private readonly string[] _endpoints = [.. FreePorts.Choose(2).Select(port => $"http://127.0.0.1:{port}")];
    private readonly List<WebApplication> _nodes = [];
    private readonly LogLineRecorder _log = new();
    private volatile Func<CancellationToken, Task> _beforeRequest = static _ => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.StopAsync()));
        foreach (WebApplication node in _nodes)
            await node.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_cluster_recovers_if_its_second_member_misses_the_first_heartbeat()
    {
        IClusterEngine first = await StartAsync(_endpoints[0], members: _endpoints[..1]);
        await Poll.UntilAsync("a leader", () => first.Leadership is not null);
        long term = first.Status.Term;
        _beforeRequest = _ => first.Status is { Members.Count: 2, Role: ClusterRole.Leader } status && status.Term == term
            ? throw new HttpRequestException("The new member is busy.")
            : Task.CompletedTask;
        IClusterEngine second = await StartAsync(_endpoints[1], members: _endpoints, joins: true);

        CatgaResult<Unit> added =
            await _nodes[0].Services.GetRequiredService<IClusterMembership>().AddAsync(_endpoints[1]).InTimeAsync();

        Assert.Null(added.Error);
        await Poll.UntilAsync(
            "a new leader", () => (first.Leadership ?? second.Leadership)?.Term > term && second.Status.Members.Count == 2);
    }

    [Fact]
    public async Task Adding_a_member_again_succeeds()
    {
        IClusterEngine first = await StartAsync(_endpoints[0], members: _endpoints[..1]);
        await StartAsync(_endpoints[1], members: _endpoints, joins: true);
        IClusterMembership membership = _nodes[0].Services.GetRequiredService<IClusterMembership>();
        await Poll.UntilAsync("a leader", () => first.Leadership is not null);

        CatgaResult<Unit> added = await membership.AddAsync(_endpoints[1]).InTimeAsync();
        CatgaResult<Unit> repeated = await membership.AddAsync(_endpoints[1]).InTimeAsync();

        Assert.Equal((null, null), (added.Error, repeated.Error));
    }

    [Fact]
    public async Task Late_heartbeats_hold_back_new_work_but_do_not_end_the_leadership()
    {
        await Task.WhenAll(_endpoints.Select(endpoint => StartAsync(endpoint, _endpoints, configure: node =>
            (node.RpcTimeout, node.RequestTimeout, node.Standby) = (Deadline.Default, Deadline.Default, endpoint == _endpoints[1]))));
        IClusterCoordinator leader = await Poll.UntilAsync(() =>
            _nodes.Select(node => node.Services.GetRequiredService<IClusterCoordinator>()).FirstOrDefault(node => node.IsLeader));
        LeadershipTerm term = await leader.WaitForLeadershipAsync(Deadline.Token);
        TaskCompletionSource resumed = new();

        _beforeRequest = resumed.Task.WaitAsync;
        await Poll.UntilAsync(
            "the warning",
            () => _log.Lines.Any(line => line.Contains("Warning: ") && line.Contains("Cluster:ElectionTimeout")));
        Task<CatgaResult<long>> work = leader.ExecuteIfLeaderAsync<long>((own, _) => new(own.Term), Deadline.Token).AsTask();
        (bool led, bool hadRun) = (leader.IsLeader, work.IsCompleted);
        _beforeRequest = static _ => Task.CompletedTask;
        resumed.SetResult();

        Assert.Equal((false, false), (led, hadRun));
        Assert.Equal(term.Term, (await work).Value);
        Assert.False(term.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_member_that_is_down_causes_one_warning_a_minute()
    {
        int requests = 0;
        _beforeRequest = _ =>
        {
            Interlocked.Increment(ref requests);
            throw new HttpRequestException("The member is down.");
        };

        await StartAsync(_endpoints[0], _endpoints);
        await Poll.UntilAsync("several requests", () => Volatile.Read(ref requests) >= 4);

        Assert.Single(_log.Lines, line => line.Contains("Warning: ") && line.Contains("is unavailable"));
    }

    private async Task<IClusterEngine> StartAsync(
        string endpoint, string[] members, bool joins = false, Action<HttpClusterMemberConfiguration>? configure = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(_log);
        builder.Services.AddDotNextEngine().JoinCluster(endpoint, members).AddCatgaCluster(cluster =>
        {
            cluster.JoinsExisting = joins;
            cluster.Secret = "a secret of many letters";
            cluster.PersistentStatePath = _folder.FullName;
            cluster.ElectionTimeout = TimeSpan.FromMilliseconds(300);
        });
        builder.Services.Configure(configure ?? (static _ => { }));
        builder.Services.AddHttpClient(PeerSigner.ClientName).AddHttpMessageHandler(() => new Network(this));
        WebApplication node = builder.Build();
        _nodes.Add(node);
        await node.StartAsync();
        return node.Services.GetRequiredService<IClusterEngine>();
    }

    private sealed class Network(NetworkFaultTests test) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await test._beforeRequest(cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
