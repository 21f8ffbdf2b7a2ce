using System.Globalization;
using Catga.Service.Tests.Events.Faults;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.Clusters;

/// <summary>Three processes whose only relay is a task of the application.</summary>
internal sealed class CustomOutboxProcessorCluster : IAsyncDisposable
{
    private readonly string _bus;

    internal CustomOutboxProcessorCluster(TestDatabaseFixture databases, bool isPostgres, params string[] settings)
    {
        string folder = Directory.CreateDirectory(Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")).FullName;
        (_bus, State) = (Path.Combine(folder, "bus"), Path.Combine(folder, "state"));
        File.WriteAllText(_bus, "");
        string[] addresses = [.. FreePorts.Choose(3).Select(port => $"http://127.0.0.1:{port}")];
        string[] store = isPostgres
            ? [$"ConnectionStrings:Shop={databases.CreateOnPostgres()};Maximum Pool Size=20"]
            : [$"Cluster:PersistentStatePath={State}", .. addresses.Select((address, index) => $"Cluster:Members:{index}={address}")];
        Nodes =
        [
            .. addresses.Select((address, index) => new RestartableServiceProcess("RelayNode", new(address), Path.Combine(folder, $"{index}.log"),
            [
                $"Cluster:LocalNodeEndpoint={address}", $"Cluster:NodeId=node{index}", "Cluster:Secret=a secret of many letters",
                $"Bus:File={_bus}", "Logging:LogLevel:Microsoft=Warning", "Logging:LogLevel:Catga=Information", .. store, .. settings,
            ])),
        ];
    }

    internal IReadOnlyList<RestartableServiceProcess> Nodes { get; }

    /// <summary>The folder that contains the state folder of each node.</summary>
    internal string State { get; }

    /// <summary>Sends a command with one ID until the node acknowledges it.</summary>
    internal static Task AnnounceAsync(RestartableServiceProcess node, int number)
    {
        string path = $"/numbers/{number}/{Guid.NewGuid()}";
        return Poll.UntilAsync(path, async () => await node.TryAsync(HttpMethod.Post, path) is not null);
    }

    internal int[] ReadPublished() => [.. File.ReadAllLines(_bus).Select(line => int.Parse(line, CultureInfo.InvariantCulture))];

    internal async Task StartAsync()
    {
        foreach (RestartableServiceProcess node in Nodes)
            await node.StartAsync();
        foreach (RestartableServiceProcess node in Nodes)
            await Poll.UntilAsync("a ready node", async () => await node.TryAsync(HttpMethod.Get, "/health/ready") is not null);
    }

    internal Task<RestartableServiceProcess> FindLeaderAsync() => Poll.UntilAsync("a leader", async () =>
    {
        string?[] leads = await Task.WhenAll(Nodes.Select(node => node.TryAsync(HttpMethod.Get, "/leads")));
        return Nodes.ElementAtOrDefault(Array.IndexOf(leads, "true"));
    });

    internal Task KillAsync() => Task.WhenAll(Nodes.Select(node => node.KillAsync()));

    public async ValueTask DisposeAsync()
    {
        foreach (RestartableServiceProcess node in Nodes)
            await node.DisposeAsync();
    }
}
