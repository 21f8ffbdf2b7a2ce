using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting;
using Catga.TestKit.Logs;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Clusters;

/// <summary>Real nodes in this process, on local ports, configured like the guide's quick start.</summary>
internal sealed class InProcessRaftCluster : IAsyncDisposable
{
    private readonly List<WebApplication> _nodes = [];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-nodes-");

    internal IReadOnlyList<WebApplication> Nodes => _nodes;

    internal LogLineRecorder Log { get; } = new();

    internal static Task<InProcessRaftCluster> StartAsync(
        int count, Action<WebApplicationBuilder>? configure = null, Action<WebApplication>? map = null) =>
        StartAsync(FreePortFinder.Endpoints(count), configure, map);

    internal static async Task<InProcessRaftCluster> StartAsync(
        string[] endpoints, Action<WebApplicationBuilder>? configure = null, Action<WebApplication>? map = null)
    {
        InProcessRaftCluster cluster = new();
        foreach (string endpoint in endpoints)
            cluster._nodes.Add(cluster.Build(endpoint, endpoints, configure, map));
        await Task.WhenAll(cluster._nodes.Select(node => node.StartAsync()));
        return cluster;
    }

    /// <summary>Starts another node, which finds the others in its configuration.</summary>
    internal async Task<WebApplication> AddAsync(
        string endpoint,
        string[] endpoints,
        Action<WebApplicationBuilder>? configure = null,
        Action<WebApplication>? map = null)
    {
        WebApplication node = Build(endpoint, endpoints, configure, map);
        _nodes.Add(node);
        await node.StartAsync();
        return node;
    }

    internal static IClusterCoordinator CoordinatorOf(WebApplication node) =>
        node.Services.GetRequiredService<IClusterCoordinator>();

    internal static IMediator MediatorOf(WebApplication node) => node.Services.GetRequiredService<IMediator>();

    internal static CallLog CallLogOf(WebApplication node) => node.Services.GetRequiredService<CallLog>();

    /// <summary>Waits until all nodes that run agree on a leader among them.</summary>
    internal async Task<WebApplication> LeaderAsync()
    {
        WebApplication? leader = null;
        await Poll.UntilAsync(
            "a leader",
            () =>
            {
                leader = _nodes.FirstOrDefault(node => CoordinatorOf(node).IsLeader);
                return leader is not null && _nodes.TrueForAll(node =>
                    CoordinatorOf(node).LeaderEndpoint == CoordinatorOf(leader).LeaderEndpoint);
            });
        return leader!;
    }

    internal async Task StopAsync(WebApplication node)
    {
        _nodes.Remove(node);
        await node.StopAsync();
        await node.DisposeAsync();
    }

    /// <summary>Stops a node as if its process had been killed, without a hand-over or any further response.</summary>
    internal async Task CrashAsync(WebApplication node)
    {
        _nodes.Remove(node);

        // The connections break first. Otherwise, a node without services could still respond that a handler has
        // failed.
        await node.Services.GetRequiredService<IServer>().StopAsync(new CancellationToken(canceled: true));
        await ((IAsyncDisposable)node.Services.GetRequiredService<IRaftHost>()).DisposeAsync();
        await node.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication node in _nodes)
            await node.DisposeAsync();
        TemporaryFolder.Delete(_folder.FullName);
    }

    private WebApplication Build(
        string endpoint,
        string[] endpoints,
        Action<WebApplicationBuilder>? configure,
        Action<WebApplication>? map)
    {
        // A single node remains the leader however long it stalls.
        if (endpoints.Length > 1 || endpoints[0] != endpoint)
            TestKit.Waiting.TestKind.Require("Elections");

        // Each node begins without data, even at the address of an earlier one.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { ContentRootPath = _folder.CreateSubdirectory($"{Guid.NewGuid():N}").FullName });
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Cluster:LocalNodeEndpoint"] = endpoint,
            ["Cluster:Secret"] = "a secret of many letters",

            // Nodes that have just started wait five times as long for a silent leader.
            ["Cluster:ElectionTimeout"] = "00:00:00.500",
            ["Cluster:HeartbeatInterval"] = "00:00:00.100",
        });
        for (int number = 0; number < endpoints.Length; number++)
            builder.Configuration[$"Cluster:Members:{number}"] = endpoints[number];

        RaftClusterConfiguration clusterConfig = RaftClusterConfiguration.FromConfiguration(builder.Configuration);
        builder.Services.UseInMemoryConfigurationStorage()
            .JoinCluster(clusterConfig.LocalNodeEndpoint, clusterConfig.Members);
        builder.Services.AddCatgaCluster();
        builder.Services.AddHealthChecks().AddClusterHealthCheck();
        builder.Services.AddSingleton<CallLog>().AddSingleton<Parking>().AddCatga();
        configure?.Invoke(builder);
        WebApplication node = builder.Build();
        map?.Invoke(node);
        return node;
    }
}
