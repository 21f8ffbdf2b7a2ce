using System.Collections.Concurrent;
using Catga.Cluster.Leases;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Databases;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>Replicas of an application in this process, which share a database and know nothing else.</summary>
/// <remarks>For their leases, time passes only while a test waits, unless it asks for real time.</remarks>
internal sealed class InProcessReplicaCluster : IAsyncDisposable
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Turn = Lease / 8;

    private readonly SharedFakeLeaseClock? _clock;
    private readonly Func<int, WebApplication> _build;
    private readonly WebApplication[] _nodes;

    private InProcessReplicaCluster(DatabaseKind kind, string connection, int count, Action<IServiceCollection>? more, SharedFakeLeaseClock? clock)
    {
        _clock = clock;
        int[] ports = [.. FreePorts.Choose(count)];
        _build = index => Build(ports[index], kind, connection, more);
        _nodes = [.. Enumerable.Range(0, count).Select(_build)];
    }

    public IReadOnlyList<WebApplication> Nodes => _nodes;

    /// <summary>The log lines of the replicas, using the log levels of the template.</summary>
    public ConcurrentQueue<string> Log { get; } = [];

    public static async Task<InProcessReplicaCluster> StartAsync(
        DatabaseKind kind, string connection, int count = 2, Action<IServiceCollection>? more = null,
        bool usesRealTime = false)
    {
        if (usesRealTime)
            TestKind.Require("RealTime");
        InProcessReplicaCluster replicas = new(kind, connection, count, more, usesRealTime ? null : new SharedFakeLeaseClock(count));
        await Task.WhenAll(replicas.Nodes.Select(node => node.StartAsync()));
        return replicas;
    }

    /// <summary>Stops a node, and starts a new application at the same address, as a deployment does.</summary>
    public async Task RestartAsync(int node)
    {
        await _nodes[node].StopAsync();
        await _nodes[node].DisposeAsync();
        _nodes[node] = _build(node);
        await _nodes[node].StartAsync();
    }

    /// <summary>Sends a request on one of the nodes.</summary>
    public async Task<CatgaResult<Unit>> WriteAsync(int node, string text, CancellationToken cancellationToken)
    {
        await using AsyncServiceScope scope = Nodes[node].Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>()
            .SendAsync(new WriteNote(text), cancellationToken);
    }

    /// <summary>Runs passes on the replicas until a condition holds.</summary>
    public Task UntilAsync(string what, Func<Task<bool>> condition) => Poll.UntilAsync(what, async () =>
    {
        if (await condition())
            return true;
        _clock?.TryAdvance(Turn);
        return false;
    });

    /// <summary>Waits until no replica is in the middle of a pass.</summary>
    public Task WaitForPassesAsync() => Poll.UntilAsync("the end of all passes", () => _clock!.TryAdvance(TimeSpan.Zero));

    /// <summary>Waits until a node leads, and all nodes know it and each other.</summary>
    public async Task<IClusterCoordinator> LeaderAsync()
    {
        IClusterCoordinator[] all = [.. Nodes.Select(CoordinatorOf)];
        IClusterCoordinator? leader = null;
        await UntilAsync("a node leads", () =>
        {
            leader = all.FirstOrDefault(node => node.IsLeader && all.All(
                other => other.Status.LeaderNodeId == node.NodeId && other.Members.Count == all.Length));
            return Task.FromResult(leader is not null);
        });
        return leader!;
    }

    /// <summary>Returns what the health check of a node says.</summary>
    public async Task<HealthReportEntry> CheckHealthAsync(int node) =>
        (await Nodes[node].Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["cluster"];

    public static IClusterCoordinator CoordinatorOf(WebApplication node) =>
        node.Services.GetRequiredService<IClusterCoordinator>();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StopAsync()));
        foreach (WebApplication node in Nodes)
            await node.DisposeAsync();
    }

    private WebApplication Build(
        int port, DatabaseKind kind, string connection, Action<IServiceCollection>? more)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddFilter("Microsoft.AspNetCore", LogLevel.Warning)
            .AddProvider(new RecordingLogger(Log));
        builder.Configuration["urls"] = $"http://127.0.0.1:{port}";
        builder.Services.AddDbContextPool<NoteContext>(options => NoteContext.Connect(options, kind, connection));
        builder.Services.AddCatga();
        builder.Services.AddCatgaEntityFramework<NoteContext>();
        builder.Services.AddCatgaCluster();
        builder.Services.AddDatabaseEngine(options => options.Lease = Lease);
        if (_clock is not null)
            builder.Services.AddSingleton(new LeaseClock(_clock));
        builder.Services.AddHealthChecks().AddClusterHealthCheck();
        more?.Invoke(builder.Services);
        return builder.Build();
    }
}
