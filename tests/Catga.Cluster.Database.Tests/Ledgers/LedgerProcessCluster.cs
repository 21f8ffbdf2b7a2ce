using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Database.Tests.Ledgers;

/// <summary>Nodes of <c>LedgerNode</c>, each a process of its own.</summary>
internal sealed class LedgerProcessCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-ledger-").FullName;

    private LedgerProcessCluster(int size, string engine, string? database, bool hasJobs)
    {
        string[] endpoints = [.. FreePorts.Choose(size).Select(port => $"http://127.0.0.1:{port}")];
        Dictionary<string, string> settings = new()
        {
            ["Engine"] = engine,
            ["HasJobs"] = $"{hasJobs}",
            ["Cluster__Secret"] = "a secret that all nodes share",
        };
        if (database is not null)
            settings["Database"] = database;
        if (engine != "database")
        {
            settings["Cluster__PersistentStatePath"] = Path.Combine(_folder, "state");

            // Long enough that a busy machine does not look like a dead one.
            settings["Cluster__ElectionTimeout"] = "00:00:02";
            settings["Cluster__HeartbeatInterval"] = "00:00:00.200";
            foreach ((int index, string endpoint) in endpoints.Index())
                settings[$"Cluster__Members__{index}"] = endpoint;
        }

        Nodes = [.. endpoints.Select(endpoint =>
            new LedgerNodeProcess(endpoint, Path.Combine(_folder, $"{new Uri(endpoint).Port}.log"), settings))];
    }

    public IReadOnlyList<LedgerNodeProcess> Nodes { get; }

    /// <summary>Starts the nodes, and waits for a leader.</summary>
    /// <param name="size">The number of nodes.</param>
    /// <param name="engine">What elects the leader: <c>raft</c>, <c>dotnext</c> or <c>database</c>.</param>
    /// <param name="database">The connection string of the database; null for the replicated store.</param>
    /// <param name="hasJobs">Whether two jobs write an entry every second.</param>
    public static async Task<LedgerProcessCluster> StartAsync(int size, string engine, string? database, bool hasJobs)
    {
        LedgerProcessCluster cluster = new(size, engine, database, hasJobs);
        try
        {
            foreach (LedgerNodeProcess node in cluster.Nodes)
                node.Start();
            await cluster.LeaderAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until all nodes but one know the same leader, which is not that one.</summary>
    public Task<LedgerNodeProcess> LeaderAsync(LedgerNodeProcess? except = null) => FindLeaderAsync(Nodes, except);

    /// <inheritdoc cref="LeaderAsync"/>
    public static Task<LedgerNodeProcess> FindLeaderAsync(IEnumerable<LedgerNodeProcess> nodes, LedgerNodeProcess? except)
    {
        LedgerNodeProcess[] asked = [.. nodes.Where(node => node != except)];
        return Poll.UntilAsync("a node leads", async () =>
        {
            string?[] leaders = await Task.WhenAll(asked.Select(node => node.FindLeaderAsync()));
            return leaders.Distinct().Count() == 1 ? asked.FirstOrDefault(node => node.Endpoint == leaders[0]) : null;
        });
    }

    public async ValueTask DisposeAsync()
    {
        foreach (LedgerNodeProcess node in Nodes)
            await node.DisposeAsync();
        KeepLogs(_folder);
    }

    /// <summary>Deletes a folder, except for the logs of the nodes, which explain a failed test.</summary>
    public static void KeepLogs(string folder)
    {
        string kept = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "logs")).FullName;
        foreach (string log in Directory.GetFiles(folder, "*.log"))
            File.Copy(log, Path.Combine(kept, Path.GetFileName(log)), overwrite: true);
        Directory.Delete(folder, recursive: true);
    }
}
