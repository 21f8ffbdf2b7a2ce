using System.Diagnostics;
using Catga.Jobs.Load;
using Catga.Owners.Load.Clusters;
using Catga.Owners.Load.Node;
using Shared;

namespace Catga.Owners.Load.Cases;

/// <summary>Many claims or activations arrive at once while others exist. Then they all end at once.</summary>
internal static class StormCase
{
    private static readonly TimeSpan FenceCountInterval = TimeSpan.FromSeconds(2);

    public static async Task RunAsync(ClusterLauncher launcher, LoadSettings settings)
    {
        ServerProcesses database = await launcher.FindDatabaseProcessesAsync();
        OwnerCluster[] clusters = await launcher.StartAsync(settings.StormSides);
        foreach (OwnerCluster cluster in clusters)
            await MeasureAsync(cluster, database, "warm-up", settings.Claims / 10, settings.Existing);

        ILookup<string, Storm> storms = await AlternatingRunner.RunAsync(clusters, settings.Turns, (cluster, turn) =>
            MeasureAsync(cluster, database, $"storm{turn}", settings.Claims, settings.Existing));

        Console.WriteLine($"{settings.Claims:N0} claims or activations at once, while {settings.Existing:N0} exist. "
            + $"Times are medians of {settings.Turns} turns, and counts are totals.");
        Console.WriteLine();
        Console.WriteLine("| Side | All complete | Speed relative to the release | Relative to Orleans "
            + "| Node CPU per key | Database CPU per key | Failed | Existing lost | New lost | All released "
            + "| Fences left |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|");
        foreach (IGrouping<string, Storm> side in storms)
            Console.WriteLine(FormatRow(side, storms));
    }

    private static string FormatRow(IGrouping<string, Storm> side, ILookup<string, Storm> storms)
    {
        string SpeedRelativeTo(string other) => Alternation.Compare(
            storms[other].Select(storm => storm.Seconds), side.Select(storm => storm.Seconds));
        double Median(Func<Storm, double> figure) => Comparison.Median(side.Select(figure));

        string start = $"| {side.Key} | {Median(storm => storm.Seconds):0.00} s "
            + $"| {SpeedRelativeTo(ComparedClusters.ReleaseOf(side.Key))} "
            + $"| {SpeedRelativeTo(ComparedClusters.Orleans)} "
            + $"| {Median(storm => storm.NodeMicroseconds):N0} µs "
            + $"| {Median(storm => storm.DatabaseMicroseconds):N0} µs | {side.Sum(storm => storm.Failed):N0} ";

        // Orleans has no fences, and reports neither the loss of an activation nor the end of a deactivation.
        return side.Key == ComparedClusters.Orleans
            ? $"{start}| | | | |"
            : $"{start}| {side.Sum(storm => storm.ExistingLost):N0} | {side.Sum(storm => storm.NewLost):N0} "
                + $"| {Median(storm => storm.ReleaseSeconds):0.00} s | {side.Sum(storm => storm.FencesLeft):N0} |";
    }

    private static async Task<Storm> MeasureAsync(
        OwnerCluster cluster, ServerProcesses database, string prefix, int count, int existingCount)
    {
        (string[] keys, string[] existing) = (Keys.Create(prefix, count), Keys.Create($"{prefix}-old", existingCount));
        int fences = await cluster.Nodes[0].GetAsync<int>(NodePaths.Fences);
        int failed = await cluster.AcquireAsync(existing);

        (TimeSpan nodeTime, TimeSpan databaseTime) = (cluster.ReadProcessorTime(), database.ReadProcessorTime());
        long start = Stopwatch.GetTimestamp();
        failed += await cluster.AcquireAsync(keys);
        TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
        nodeTime = cluster.ReadProcessorTime() - nodeTime;
        databaseTime = database.ReadProcessorTime() - databaseTime;
        int newLost = await cluster.CountLostAsync(keys);

        start = Stopwatch.GetTimestamp();
        await cluster.ReleaseAsync(keys);
        TimeSpan releasing = Stopwatch.GetElapsedTime(start);
        int existingLost = await cluster.CountLostAsync(existing);
        await cluster.ReleaseAsync(existing);

        return new(
            elapsed.TotalSeconds, nodeTime.TotalMicroseconds / count, databaseTime.TotalMicroseconds / count, failed,
            existingLost, newLost, releasing.TotalSeconds, await CountNewFencesAsync(cluster.Nodes[0], fences));
    }

    // Fences can be removed in the background, so the count is final only when it has stopped falling.
    private static async Task<int> CountNewFencesAsync(NodeProcess node, int before)
    {
        for (int previous = int.MaxValue; ;)
        {
            int left = await node.GetAsync<int>(NodePaths.Fences) - before;
            if (left <= 0 || left >= previous)
                return left;
            previous = left;
            await Task.Delay(FenceCountInterval);
        }
    }

    private sealed record Storm(
        double Seconds,
        double NodeMicroseconds,
        double DatabaseMicroseconds,
        int Failed,
        int ExistingLost,
        int NewLost,
        double ReleaseSeconds,
        int FencesLeft);
}
