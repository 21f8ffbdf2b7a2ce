using Catga.Compatibility.Tests.Releases.Nodes;
using Catga.TestKit.Versions;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// Replaces and kills the replicas of a service with a database, while they handle commands with ids, enqueued and
/// delayed commands, a job and events.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class ReplicaRollingUpgradeTests
{
    private const string PickLimit = "Catga__Jobs__QueueLimits__picks";

    private static readonly string Today = UpgradableNode.TodaysProgram("Depot");

    // The tests first build the release, which takes minutes. ReleasedStorageFormatTests is the faster counterpart.
    [Fact(Explicit = true)]
    public async Task Nothing_is_lost_or_doubled_in_an_upgrade_and_a_downgrade_to_the_previous_release()
    {
        string before = Path.Combine(await Release.Previous.BuildAsync(), "Depot.dll");
        await using SharedDatabaseReplicaCluster replicas = new();
        await replicas.StartAsync(before);
        await using DepotLoadGenerator clients = new(replicas.Nodes);
        await clients.UntilWorkPassesAsync(from: before, to: before);

        foreach (string program in (string[])[Today, before])
        {
            foreach (UpgradableNode replica in replicas.Nodes)
            {
                Assert.Equal(0, await replica.StopAsync());
                await replica.StartAsync(program);
            }

            await clients.UntilWorkPassesAsync(from: program, to: program);
        }

        await clients.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task Nothing_is_lost_or_doubled_while_replicas_of_the_previous_release_work_beside_todays()
    {
        string before = Path.Combine(await Release.Previous.BuildAsync(), "Depot.dll");
        await using SharedDatabaseReplicaCluster replicas = new();
        await replicas.StartAsync(before);
        await using DepotLoadGenerator clients = new(replicas.Nodes);
        await clients.UntilWorkPassesAsync(from: before, to: before);

        for (int round = 0; round < IterationCount.Of(1, 3); round++)
        {
            await ReplaceAsync(replicas.Nodes[0]);
            await KillAsync(before, survivor: Today);
            await KillAsync(Today, survivor: before);
        }

        await ReplaceAsync(replicas.Nodes[1]);
        await ReplaceAsync(replicas.Nodes[2]);
        await clients.UntilWorkPassesAsync(from: Today, to: Today);

        await clients.CheckAsync();

        // The killed replicas return only when the other program has the leases of the relay and the jobs.
        async Task KillAsync(string program, string survivor)
        {
            UpgradableNode[] killed = Array.FindAll(replicas.Nodes, node => node.Program == program);
            await Task.WhenAll(killed.Select(node => node.KillAsync()));
            await clients.UntilWorkPassesAsync(from: survivor, to: survivor);

            // A replica usually claims the commands that it enqueued, so one replica leaves a queue to the others.
            replicas.Settings[PickLimit] = "0";
            Task first = killed[0].StartAsync(program);
            replicas.Settings.Remove(PickLimit);
            await Task.WhenAll([first, .. killed.Skip(1).Select(node => node.StartAsync(program))]);
            await clients.UntilWorkPassesAsync(from: program, to: survivor);
        }
    }

    private static async Task ReplaceAsync(UpgradableNode replica)
    {
        Assert.Equal(0, await replica.StopAsync());
        await replica.StartAsync(Today);
    }
}
