using Catga.Cluster;
using Catga.TestKit.Logs;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.Harness;

/// <summary>Nodes without an application, which a test sets up, starts and stops one by one.</summary>
internal sealed class ManuallyStartedTestCluster : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-nodes-");
    private readonly List<WebApplication> _nodes = [];

    public string[] Endpoints { get; } = [.. FreePorts.Choose(4).Select(port => $"http://127.0.0.1:{port}")];

    public string Folder => _folder.FullName;

    /// <summary>The log of all nodes.</summary>
    public LogLineRecorder Log { get; } = new();

    public static IClusterCoordinator CoordinatorOf(WebApplication node) =>
        node.Services.GetRequiredService<IClusterCoordinator>();

    /// <summary>Starts a node.</summary>
    /// <param name="number">The index of its address.</param>
    /// <param name="members">How many of the first addresses it lists as members.</param>
    /// <param name="configure">Registers the cluster, and can change the settings.</param>
    public async Task<WebApplication> StartAsync(int number, int members, Action<WebApplicationBuilder> configure)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(Log);
        builder.Configuration["urls"] = builder.Configuration["Cluster:LocalNodeEndpoint"] = Endpoints[number];
        builder.Configuration["Cluster:Secret"] = "a secret of many letters";
        builder.Configuration["Cluster:PersistentStatePath"] = Folder;
        builder.Configuration["Cluster:ElectionTimeout"] = "00:00:01";
        builder.Configuration["Cluster:HeartbeatInterval"] = "00:00:00.100";
        builder.Configuration["Cluster:Locks:TimeToLive"] = "00:00:01";
        foreach ((int index, string member) in Endpoints.Take(members).Index())
            builder.Configuration[$"Cluster:Members:{index}"] = member;
        configure(builder);
        WebApplication node = builder.Build();
        _nodes.Add(node);
        try
        {
            await node.StartAsync(TestContext.Current.CancellationToken);
            return node;
        }
        catch
        {
            _nodes.Remove(node);
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a cluster, and waits for its leader.</summary>
    public async Task<WebApplication[]> StartAllAsync(int count, Action<WebApplicationBuilder> configure)
    {
        WebApplication[] nodes =
            await Task.WhenAll(Enumerable.Range(0, count).Select(number => StartAsync(number, count, configure)));
        await WaitForLeaderAsync();
        return nodes;
    }

    public Task<WebApplication> WaitForLeaderAsync() =>
        Poll.UntilAsync("a leader", () => Task.FromResult(_nodes.Find(node => CoordinatorOf(node).IsLeader)));

    public Task<string> WaitForLogAsync(string text) => Poll.UntilAsync(
        $"a node logs '{text}'",
        () => Task.FromResult(Array.Find(Log.Lines, line => line.Contains(text, StringComparison.Ordinal))));

    public async Task StopAsync(WebApplication node)
    {
        _nodes.Remove(node);
        await node.StopAsync();
        await node.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        // The leader stops last. Otherwise, it would wait for a successor that stops too.
        foreach (WebApplication node in _nodes.OrderBy(node => CoordinatorOf(node).IsLeader).ToArray())
            await StopAsync(node);
        _folder.Delete(recursive: true);
    }
}
