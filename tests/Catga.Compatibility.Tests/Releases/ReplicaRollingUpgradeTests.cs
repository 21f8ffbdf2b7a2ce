using Catga.Compatibility.Tests.Releases.Nodes;
using Catga.TestKit.Versions;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// Replaces and kills the replicas of a service with <c>UseDatabase</c>, while they handle commands with ids, enqueued
/// and delayed commands, a job and events. At the end, one replica after the other gets the defaults of version 2.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class ReplicaRollingUpgradeTests
{
    private const string PickLimit = "Catga__Jobs__QueueLimits__picks";

    private static readonly string Today = UpgradableNode.TodaysProgram("Depot");

    // The test first builds the release, which takes minutes. ReleasedStorageFormatTests is the faster counterpart.
    [Theory(Explicit = true)]
    [EveryRelease(Since = EveryReleaseAttribute.Queues)]
    public Task Nothing_is_lost_or_doubled_while_replicas_of_a_release_work_beside_todays(Release release) =>
        ReplaceAllAsync(release, defaults: null);

    [Theory(Explicit = true)]
    [EveryRelease(Since = EveryReleaseAttribute.NewDefaults)]
    public Task Replicas_of_a_release_work_beside_todays_with_the_defaults_of_version_2(Release release) =>
        ReplaceAllAsync(release, defaults: "2");

    [Fact(Explicit = true)]
    public async Task Nothing_is_lost_or_doubled_in_an_upgrade_and_a_downgrade_to_the_previous_release()
    {
        string before = Path.Combine(await Release.Previous.BuildAsync(), "Depot.dll");
        await using SharedDatabaseReplicaCluster replicas = new();
        replicas.Settings["Catga__Defaults"] = "2";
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

    private static async Task ReplaceAllAsync(Release release, string? defaults)
    {
        string before = Path.Combine(await release.BuildAsync(), "Depot.dll");
        await using SharedDatabaseReplicaCluster replicas = new();
        if (defaults is not null)
            replicas.Settings["Catga__Defaults"] = defaults;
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

        // The kills leave unfinished runs of the old defaults to replicas with the new ones.
        replicas.Settings["Catga__Defaults"] = "2";
        foreach (UpgradableNode replica in replicas.Nodes)
        {
            await replica.KillAsync();
            await replica.StartAsync(Today);
            await clients.UntilWorkPassesAsync(from: Today, to: Today);
        }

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
