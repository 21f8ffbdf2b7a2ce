using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Engines.Tests.Hosts;
using Catga.Engines.Tests.Shops;
using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.Harness;

/// <summary>The shop on one or several nodes in this process, in the environment Production.</summary>
internal sealed class ShopTestCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-deployment-").FullName;
    private readonly List<ShopNode> _nodes = [];
    private Func<int, ShopNode>? _build;

    public IReadOnlyList<ShopNode> Nodes => _nodes;

    /// <summary>Builds the nodes, and does not start them.</summary>
    /// <param name="servers">The servers of the engines.</param>
    /// <param name="engine">What elects the leader.</param>
    /// <param name="count">The number of nodes.</param>
    /// <param name="host">How the application sets up its host.</param>
    /// <param name="configure">Changes the node with a number.</param>
    public static async Task<ShopTestCluster> BuildAsync(
        EngineServersFixture servers, ElectionEngineKind engine, int count, ShopHostConfigurator? host = null,
        Action<int, WebApplicationBuilder>? configure = null)
    {
        host ??= new ShopHostConfigurator();
        Action<IServiceCollection> register = await servers.PrepareAsync(engine);
        string[] endpoints = [.. FreePorts.Choose(count).Select(port => $"{host.Address}:{port}")];
        ShopTestCluster deployment = new();
        deployment._build = number =>
        {
            string endpoint = endpoints[number];
            LogLineRecorder log = new();
            WebApplicationBuilder builder = deployment.CreateBuilder(endpoint, log);
            bool listsMembers = engine is not (ElectionEngineKind.Database or ElectionEngineKind.Etcd or ElectionEngineKind.Kubernetes);
            foreach ((int index, string member) in endpoints.Index().Where(_ => listsMembers))
                builder.Configuration[$"Cluster:Members:{index}"] = member;
            register(builder.Services.AddCatga());
            builder.Services.AddSingleton<Stocktaking>().AddSingletonTask<SampleSingletonTask>();
            host.Configure(builder);
            configure?.Invoke(number, builder);
            WebApplication application = builder.Build();
            host.Use(application);
            ShopEndpoints.Map(application);
            return new ShopNode(application, endpoint, log);
        };
        deployment._nodes.AddRange(Enumerable.Range(0, count).Select(deployment._build));
        return deployment;
    }

    public static async Task<ShopTestCluster> StartAsync(
        EngineServersFixture servers, ElectionEngineKind engine, int count, ShopHostConfigurator? host = null,
        Action<int, WebApplicationBuilder>? configure = null)
    {
        ShopTestCluster deployment = await BuildAsync(servers, engine, count, host, configure);
        await Task.WhenAll(deployment.Nodes.Select(node => node.StartAsync()));
        return deployment;
    }

    /// <summary>Stops a node, and then configures and starts it again.</summary>
    public async Task RestartAsync(int number)
    {
        await _nodes[number].Application.StopAsync();
        await _nodes[number].Application.DisposeAsync();
        _nodes[number] = _build!(number);
        await _nodes[number].StartAsync();
    }

    /// <summary>Waits until all nodes agree on a leader.</summary>
    public async Task<(ShopNode Leader, ShopNode Follower)> ElectAsync()
    {
        try
        {
            ShopNode leader = await Poll.UntilAsync(
                "all nodes know the leader",
                () => Task.FromResult(_nodes.Find(node => node.Coordinator.IsLeader
                    && _nodes.TrueForAll(other => other.Coordinator.LeaderEndpoint == node.Endpoint))),
                TimeSpan.FromSeconds(60));
            return (leader, _nodes.Find(node => node != leader) ?? leader);
        }
        catch (TimeoutException late)
        {
            IEnumerable<string> views = _nodes.Select(node => $"{node.Endpoint}: {node.Coordinator.Status}");
            throw new TimeoutException(string.Join('\n', views.Concat(_nodes.SelectMany(node => node.Warnings).Distinct())), late);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // The leader stops last. Otherwise, it would wait for a successor that stops too.
        ILookup<bool, ShopNode> leads = _nodes.ToLookup(node => node.Coordinator.IsLeader);
        await Task.WhenAll(leads[false].Select(node => node.Application.StopAsync()));
        await Task.WhenAll(leads[true].Select(node => node.Application.StopAsync()));
        foreach (ShopNode node in _nodes)
            await node.Application.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private WebApplicationBuilder CreateBuilder(string endpoint, LogLineRecorder log)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            EnvironmentName = Environments.Production,
            Args = ["--hostBuilder:reloadConfigOnChange=false"],
        });
        builder.Logging.ClearProviders().AddProvider(log).SetMinimumLevel(LogLevel.Warning);
        builder.Configuration["urls"] = endpoint;
        builder.Configuration["Cluster:LocalNodeEndpoint"] = endpoint;
        builder.Configuration["Cluster:Secret"] = "a secret of many letters";
        builder.Configuration["Cluster:PersistentStatePath"] = _folder;

        // The tests are not about elections, and share the processors with others.
        builder.Configuration["Cluster:ElectionTimeout"] = "00:00:01";
        builder.Configuration["Cluster:HeartbeatInterval"] = "00:00:00.100";
        builder.Configuration["Cluster:Locks:TimeToLive"] = "00:00:03";
        return builder;
    }
}

/// <summary>One node of the shop.</summary>
internal sealed record ShopNode(WebApplication Application, string Endpoint, LogLineRecorder Log)
{
    public IClusterCoordinator Coordinator => Application.Services.GetRequiredService<IClusterCoordinator>();

    public string[] Warnings => Log.Lines;

    public Task StartAsync() => Application.StartAsync();

    public async Task<CatgaResult<T>> SendAsync<T>(IRequest<T> request)
    {
        await using AsyncServiceScope scope = Application.Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(request);
    }

    public async Task<HealthReportEntry> CheckHealthAsync() =>
        (await Application.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == "cluster")).Entries["cluster"];
}
