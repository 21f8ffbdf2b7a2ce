using Catga.TestKit.Databases;
using Catga.TestKit.Network;

namespace Catga.Compatibility.Tests.Releases.Nodes;

/// <summary>Replicas of the depot or the courier on a PostgreSQL server of their own. Each can run another release.</summary>
internal sealed class SharedDatabaseReplicaCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-replicas-").FullName;
    private readonly PostgresServer _server;

    /// <summary>Chooses the addresses, but starts nothing.</summary>
    public SharedDatabaseReplicaCluster(int count = 3)
    {
        _server = new(_folder);
        Settings["Database"] = _server.Connection;
        Settings["Catga__Jobs__KeptRuns"] = "1000";
        Nodes =
        [
            .. FreePorts.Choose(count).Select((port, index) =>
                new UpgradableNode($"replica{index}", new($"http://127.0.0.1:{port}"), _folder, Settings)),
        ];
    }

    public UpgradableNode[] Nodes { get; }

    /// <summary>The environment variables of the replicas. A change applies to those that start afterwards.</summary>
    public Dictionary<string, string> Settings { get; } = new(StringComparer.Ordinal);

    /// <summary>Starts the server, lets a program create its tables, and starts all replicas.</summary>
    /// <param name="program">The program of the first replica.</param>
    /// <param name="others">The program of the other replicas. Default: the same.</param>
    public async Task StartAsync(string program, string? others = null)
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "PostgreSQL is not installed.");
        await _server.StartAsync();
        Settings["CreatesTables"] = "true";
        await Nodes[0].StartAsync(program);
        Settings.Remove("CreatesTables");
        await Task.WhenAll(Nodes.Skip(1).Select(node => node.StartAsync(others ?? program)));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (UpgradableNode node in Nodes)
            await node.DisposeAsync();
        await _server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
