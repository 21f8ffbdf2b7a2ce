using Catga.Outbox.Load;
using Catga.Raft.Load.Clusters;
using Shared;

namespace Catga.Compare.Load.Replicas;

/// <summary>Starts the processes of a setup, with a new database or state folder.</summary>
/// <param name="postgres">The database server of both builds.</param>
/// <param name="broker">The address of their broker.</param>
/// <param name="folder">The parent of the state folders.</param>
/// <param name="arguments">The arguments of this program, which the replicas get too.</param>
internal sealed class ReplicaLauncher(PostgresServer postgres, Uri broker, string folder, string[] arguments)
{
    private const string PlantedSlowdown = "--planted-slowdown=";

    public async Task<ReplicaSet> StartAsync(Setup setup, string build)
    {
        string id = Guid.NewGuid().ToString("N");
        string connection = setup is Setup.Database or Setup.Broker ? await postgres.CreateDatabaseAsync() : "";
        string[] addresses =
            [.. FreePorts.Find(setup == Setup.Cluster ? 3 : 1).Select(port => $"http://127.0.0.1:{port}")];
        return new(() => [.. addresses.Select(address => new PeerProcess($"{setup}", build, connection,
        [
            .. arguments.Where(each =>
                !Comparison.IsRelease(build) || !each.StartsWith(PlantedSlowdown, StringComparison.Ordinal)),
            $"--urls={address}",
            "--hostBuilder:reloadConfigOnChange=false",
            .. setup switch
            {
                Setup.Database => [],
                Setup.Broker => [$"--broker={broker.AbsoluteUri}", $"--queue={id}"],
                _ => ConfigureNode(id, address, addresses),
            },
        ]))]);
    }

    private string[] ConfigureNode(string id, string address, string[] members) =>
    [
        $"--Cluster:LocalNodeEndpoint={address}",
        $"--Cluster:Secret={id}",
        $"--Cluster:PersistentStatePath={Path.Combine(folder, id)}",
        .. members.Select((member, index) => $"--Cluster:Members:{index}={member}"),
    ];
}
