using Catga.Jobs.Load;
using Catga.Outbox.Load;
using Catga.Owners.Load.CatgaNode;
using Catga.Raft.Load.Clusters;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Catga.Owners.Load.Clusters;

/// <summary>Starts clusters, and kills those that still run when it is disposed.</summary>
internal sealed class ClusterLauncher(LoadSettings settings, PostgresServer postgres, string folder) : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _started = [];

    /// <summary>Starts a cluster for each side, and waits until all nodes are ready.</summary>
    /// <param name="sides">The names of the sides.</param>
    /// <param name="taskKeys">The number of keys for which Catga runs a keyed task.</param>
    public async Task<OwnerCluster[]> StartAsync(IEnumerable<string> sides, int taskKeys = 0)
    {
        List<OwnerCluster> clusters = [];
        foreach (string side in sides)
        {
            OwnerCluster cluster = await LaunchAsync(side, taskKeys);
            _started.Add(cluster);
            clusters.Add(cluster);
            await Console.Error.WriteLineAsync(
                $"{side} starts as the processes {string.Join(", ", cluster.Nodes.Select(node => node.Id))}.");
            await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        }

        return [.. clusters];
    }

    public async Task<ServerProcesses> FindDatabaseProcessesAsync()
    {
        await using NpgsqlConnection connection = new(await postgres.CreateDatabaseAsync());
        await connection.OpenAsync();
        return new(connection.ProcessID);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable started in _started)
            await started.DisposeAsync();
    }

    private async Task<OwnerCluster> LaunchAsync(string side, int taskKeys)
    {
        string name = $"{side}-{Guid.NewGuid():N}";
        string engine = side.Split('-')[^1];
        string storage = engine switch
        {
            ComparedClusters.Postgres => $"--Database={await CreateDatabaseAsync()}",
            ComparedClusters.Raft => $"--Cluster:PersistentStatePath={Path.Combine(folder, name)}",
            ComparedClusters.Orleans => $"--Redis=127.0.0.1:{await StartRedisAsync(name)}",
            _ => throw new ArgumentOutOfRangeException(nameof(side), side, "No such side."),
        };

        // A silo needs a second port, for the other silos.
        int[] ports = FreePorts.Find(2 * OwnerCluster.Size);
        Uri[] endpoints = [.. ports[..OwnerCluster.Size].Select(port => new Uri($"http://127.0.0.1:{port}"))];
        string[] members =
            engine == ComparedClusters.Raft
                ? [.. endpoints.Select((each, index) => $"--Cluster:Members:{index}={each}")]
                : [];
        return new(side, [.. endpoints.Select((endpoint, index) =>
        {
            string[] options = engine == ComparedClusters.Orleans
                ? [$"--ClusterId={name}", $"--SiloPort={ports[OwnerCluster.Size + index]}"]
                : [$"--Cluster:LocalNodeEndpoint={endpoint}", $"--Cluster:Secret={name}", $"--TaskKeys={taskKeys}"];
            return new NodeProcess(
                endpoint,
                LogOf($"{name}-{endpoint.Port}"),
                [
                    "dotnet", "exec", settings.ProgramOf(side), "node", $"--urls={endpoint}", storage,
                    .. options, .. members,
                ]);
        })]);
    }

    private string LogOf(string name) => Path.Combine(settings.Logs ?? folder, $"{name}.log");

    /// <summary>Starts a server for the membership table of Orleans, and returns its port.</summary>
    private async Task<int> StartRedisAsync(string name)
    {
        (int port, string log) = (FreePorts.Find(1)[0], LogOf($"{name}-redis"));
        _started.Add(new MemberProcess(log, "redis-server", "--bind", "127.0.0.1", "--port", $"{port}", "--save", ""));
        await LogFile.WaitForAsync(log, "Ready to accept connections");
        return port;
    }

    private async Task<string> CreateDatabaseAsync()
    {
        string connection = await postgres.CreateDatabaseAsync();
        await using OwnersContext context = new(
            new DbContextOptionsBuilder<OwnersContext>().UseNpgsql(connection).Options);
        await context.Database.EnsureCreatedAsync();
        return connection;
    }
}
