using System.Diagnostics;
using Catga.Owners.Load.Clusters;
using Catga.Owners.Load.Node;

namespace Catga.Owners.Load.Cases;

/// <summary>A cluster takes many claims in steps, and then its leader is killed. Only Catga takes part.</summary>
internal static class HoldCase
{
    private const int SampleSize = 100;
    private const double Megabyte = 1_000_000;

    // Three times the default time to live of a lock, so that each claim has been renewed with the new leader or lost.
    private static readonly TimeSpan WaitAfterElection = TimeSpan.FromSeconds(15);

    public static async Task RunAsync(ClusterLauncher launcher, LoadSettings settings)
    {
        Console.WriteLine($"{settings.Held:N0} claims in {settings.Steps} steps, with managed memory after a full "
            + "collection.");
        foreach (string side in settings.SelectedSides.Where(side => side != ComparedClusters.Orleans))
        {
            await using OwnerCluster cluster = (await launcher.StartAsync([side]))[0];
            string[] keys = Keys.Create("held", settings.Held);
            await ClaimInStepsAsync(cluster, keys, settings.Steps);
            await KillLeaderAsync(cluster, keys);
        }
    }

    private static async Task ClaimInStepsAsync(OwnerCluster cluster, string[] keys, int steps)
    {
        // The first claims wait for the grace period, and allocate what all later ones share.
        string[] first = Keys.Create("first", SampleSize);
        await cluster.AcquireAsync(first);
        await cluster.ReleaseAsync(first);

        Console.WriteLine();
        Console.WriteLine($"| Claims, {cluster.Side} | Time of the step | Failed | Lost so far | Leader | All nodes "
            + "| Per added claim | Fences |");
        Console.WriteLine("|---:|---:|---:|---:|---:|---:|---:|---:|");
        (long leader, long all) = await ReadMemoryAsync(cluster);
        Console.WriteLine($"| 0 | | | | {leader / Megabyte:0.0} MB | {all / Megabyte:0.0} MB | | |");

        // Each step is a multiple of the cluster's size, so that a key has the same node in its step as in all keys.
        int stepSize = (int)Math.Ceiling((double)keys.Length / steps / OwnerCluster.Size) * OwnerCluster.Size;
        int claimed = 0;
        foreach (string[] step in keys.Chunk(stepSize))
        {
            long start = Stopwatch.GetTimestamp();
            int failed = await cluster.AcquireAsync(step);
            TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
            claimed += step.Length;
            long before = all;
            (leader, all) = await ReadMemoryAsync(cluster);
            int fences = await cluster.Nodes[0].GetAsync<int>(NodePaths.Fences);
            Console.WriteLine($"| {claimed:N0} | {elapsed.TotalSeconds:0.0} s | {failed:N0} "
                + $"| {await cluster.CountLostAsync(keys):N0} | {leader / Megabyte:0.0} MB | {all / Megabyte:0.0} MB "
                + $"| {(all - before) / step.Length:N0} bytes | {fences:N0} |");
        }
    }

    private static async Task KillLeaderAsync(OwnerCluster cluster, string[] keys)
    {
        NodeProcess leader = await cluster.FindLeaderAsync();
        long start = Stopwatch.GetTimestamp();
        await cluster.KillAsync(leader);
        await cluster.FindLeaderAsync();
        TimeSpan election = Stopwatch.GetElapsedTime(start);
        await Task.Delay(WaitAfterElection);

        int lost = await cluster.CountLostAsync(keys);
        int healthy = cluster.Nodes.Sum(node => cluster.ShareOf(node, keys).Count());
        int answers = 0;
        foreach ((NodeProcess caller, NodeProcess owner) in cluster.Nodes.Zip(cluster.Nodes.Reverse()))
        {
            string[] sample = Random.Shared.GetItems<string>([.. cluster.ShareOf(owner, keys)], SampleSize);
            answers += (await caller.PostAsync<int?[]>(NodePaths.Owners, sample)).Count(id => id == owner.Id);
        }

        Console.WriteLine();
        Console.WriteLine($"The leader was killed, and another node led after {election.TotalSeconds:0.0} s. "
            + $"{WaitAfterElection.TotalSeconds} s later, the healthy nodes had lost {lost:N0} of their {healthy:N0} "
            + $"claims, and answered {answers} of {SampleSize * cluster.Nodes.Count} calls to random keys.");
    }

    private static async Task<(long Leader, long All)> ReadMemoryAsync(OwnerCluster cluster)
    {
        NodeProcess leader = await cluster.FindLeaderAsync();
        Dictionary<NodeProcess, long> memory = [];
        foreach (NodeProcess node in cluster.Nodes)
            memory[node] = await node.GetAsync<long>(NodePaths.Memory);
        return (memory[leader], memory.Values.Sum());
    }
}
