using System.Diagnostics;
using Catga.Owners.Load.Clusters;
using Catga.Owners.Load.Node;
using Catga.Raft.Load.Clusters;
using Shared;

namespace Catga.Owners.Load.Cases;

/// <summary>A node is killed, and another one calls its keyed tasks or grains until all of them answer.</summary>
internal static class KillCase
{
    private static readonly TimeSpan PlacementInterval = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(ClusterLauncher launcher, LoadSettings settings)
    {
        // Orleans has no leader, so it has only one kind of node to kill.
        List<(string Side, bool KillsLeader)> order =
        [
            .. settings.SelectedSides.Select(side => (side, false)),
            .. settings.SelectedSides.Where(side => side != ComparedClusters.Orleans).Select(side => (side, true)),
        ];
        string[] keys = Keys.Create(Keys.Tasks, settings.TaskKeys);
        List<Recovery> recoveries = [];
        for (int turn = 0; turn < settings.Kills; turn++, order.Reverse())
        {
            OwnerCluster[] clusters = await launcher.StartAsync(order.Select(kill => kill.Side), keys.Length);
            foreach ((OwnerCluster cluster, (_, bool killsLeader)) in clusters.Zip(order))
            {
                recoveries.Add(await MeasureAsync(cluster, keys, killsLeader));
                await Console.Error.WriteLineAsync(recoveries[^1].ToString());
                await cluster.DisposeAsync();
            }
        }

        Write(recoveries, settings);
    }

    private static void Write(List<Recovery> recoveries, LoadSettings settings)
    {
        Console.WriteLine($"One of three nodes with {settings.TaskKeys:N0} keyed tasks or grains is killed. "
            + $"Times are medians of {settings.Kills} turns.");
        Console.WriteLine();
        Console.WriteLine("| Side | Killed node | Its keys | All answer again | Speed relative to Orleans |");
        Console.WriteLine("|---|---|---:|---:|---:|");
        double[] orleans =
            [.. recoveries.Where(each => each.Side == ComparedClusters.Orleans).Select(each => each.Seconds)];
        foreach (IGrouping<(string Side, string Role), Recovery> row in
            recoveries.GroupBy(each => (each.Side, each.Role)))
        {
            double[] seconds = [.. row.Select(each => each.Seconds)];
            Console.WriteLine($"| {row.Key.Side} | {row.Key.Role} | {row.Min(each => each.KeyCount):N0} "
                + $"| {Comparison.Median(seconds):0.0} s | {Alternation.Compare(orleans, seconds)} |");
        }
    }

    private static async Task<Recovery> MeasureAsync(OwnerCluster cluster, string[] keys, bool killsLeader)
    {
        if (cluster.Side == ComparedClusters.Orleans)
            await cluster.AcquireAsync(keys, mustBeLocal: true);

        NodeProcess[] followers = await cluster.FindFollowersAsync();
        NodeProcess caller = followers[0];
        int?[] owners = await Polling.UntilAsync(
            "the keys are spread over the nodes", () => FindSettledOwnersAsync(caller, keys), CancellationToken.None);
        NodeProcess killed = killsLeader ? await cluster.FindLeaderAsync() : (await cluster.FindFollowersAsync())[^1];
        string[] orphans = [.. keys.Where((_, index) => owners[index] == killed.Id)];

        long start = Stopwatch.GetTimestamp();
        await cluster.KillAsync(killed);
        await (caller == killed ? followers[1] : caller).PostAsync<int[]>(NodePaths.Recovery, orphans);
        string role = cluster.Side == ComparedClusters.Orleans ? "Silo" : killsLeader ? "Leader" : "Follower";
        return new(cluster.Side, role, orphans.Length, Stopwatch.GetElapsedTime(start).TotalSeconds);
    }

    /// <summary>Returns the owner of each key; null while a node has no keys, or keys still move.</summary>
    private static async Task<int?[]?> FindSettledOwnersAsync(NodeProcess caller, string[] keys)
    {
        int?[] first = await caller.PostAsync<int?[]>(NodePaths.Owners, keys);
        await Task.Delay(PlacementInterval);
        int?[] second = await caller.PostAsync<int?[]>(NodePaths.Owners, keys);
        return !first.Contains(null) && first.Distinct().Count() == OwnerCluster.Size && first.SequenceEqual(second)
            ? first
            : null;
    }

    private sealed record Recovery(string Side, string Role, int KeyCount, double Seconds);
}
