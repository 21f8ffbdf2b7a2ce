using System.Globalization;
using Catga.Cluster.Database.Tests.Ledgers;
using Catga.Cluster.Database.Tests.Locking;
using Catga.TestKit.Databases;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Database.Tests.Owners;

/// <summary>Three processes of <c>DeviceHub</c> or <c>DatabaseHub</c>, with the default settings.</summary>
internal sealed class DeviceHubProcessCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-hub-").FullName;

    private DeviceHubProcessCluster(string? database)
    {
        string[] endpoints = [.. FreePorts.Choose(3).Select(port => $"http://127.0.0.1:{port}")];
        Dictionary<string, string> settings = new() { ["Cluster__Secret"] = "a secret that all nodes share" };
        if (database is not null)
        {
            settings["Database"] = database;
        }
        else
        {
            settings["Cluster__PersistentStatePath"] = Path.Combine(_folder, "state");
            foreach ((int index, string endpoint) in endpoints.Index())
                settings[$"Cluster__Members__{index}"] = endpoint;
        }

        string project = database is null ? "DeviceHub" : "DatabaseHub";
        string output = Path.GetRelativePath(Path.Combine(AppContext.BaseDirectory, "../../.."), AppContext.BaseDirectory);
        Nodes =
        [
            .. endpoints.Select(endpoint =>
                new LedgerNodeProcess(endpoint, Path.Combine(_folder, $"{new Uri(endpoint).Port}.log"), settings)
                {
                    Program = Path.Combine("../../../../Fixtures", project, output, $"{project}.dll"),
                }),
        ];
    }

    public IReadOnlyList<LedgerNodeProcess> Nodes { get; }

    public static async Task<DeviceHubProcessCluster> StartAsync(Engine engine, DatabaseServersFixture servers)
    {
        DeviceHubProcessCluster cluster = new(engine == Engine.Raft ? null : $"{servers.Postgres};Database=hub_{Guid.NewGuid():N}");
        try
        {
            foreach (LedgerNodeProcess node in cluster.Nodes)
            {
                node.Start();

                // The first node creates the database.
                if (engine != Engine.Raft && node == cluster.Nodes[0])
                    await Poll.UntilAsync("the first node knows a leader", node.FindLeaderAsync);
            }

            await cluster.LeaderAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public Task<LedgerNodeProcess> LeaderAsync(LedgerNodeProcess? except = null) => LedgerProcessCluster.FindLeaderAsync(Nodes, except);

    public LedgerNodeProcess[] Except(LedgerNodeProcess node) => [.. Nodes.Where(other => other != node)];

    /// <summary>
    /// Counts the forwarded requests that the running processes completed with an error, or without one.
    /// </summary>
    public async Task<int> CountRequestsAsync(string name, string? error = null) =>
        (await Task.WhenAll(Nodes.Select(node => node.GetAsync($"/requests/{name}/{error}"))))
            .Sum(count => int.Parse(count!, CultureInfo.InvariantCulture));

    public async ValueTask DisposeAsync()
    {
        foreach (LedgerNodeProcess node in Nodes)
            await node.DisposeAsync();
        LedgerProcessCluster.KeepLogs(_folder);
    }
}
