using Catga.Owners.Load.Clusters;
using Catga.Owners.Load.Node;
using Catga.Raft.Load.Reporting;
using Shared;

namespace Catga.Owners.Load.Cases;

/// <summary>One follower calls keys that the other follower owns, with a fixed number of calls in flight.</summary>
internal static class CallCase
{
    // A grain handles one call at a time, so there are as many keys as the default load has calls in flight.
    private static readonly string[] CalledKeys = Keys.Create("called", 64);

    public static async Task RunAsync(ClusterLauncher launcher, LoadSettings settings)
    {
        OwnerCluster[] clusters = await launcher.StartAsync(settings.SelectedSides);
        Dictionary<OwnerCluster, NodeProcess> callers = [];
        foreach (OwnerCluster cluster in clusters)
        {
            callers[cluster] = await PrepareCallerAsync(cluster);
            foreach (int inFlight in settings.InFlight.OrderDescending())
                await MeasureAsync(callers[cluster], inFlight, settings.WarmUp);
        }

        Console.WriteLine($"Calls to keys on another node. Figures are medians of {settings.Turns} turns.");
        Console.WriteLine();
        Console.WriteLine("| In flight | Side | Calls/s | Relative to Orleans | p50 | p99 | Failed |");
        Console.WriteLine("|---:|---|---:|---:|---:|---:|---:|");
        foreach (int inFlight in settings.InFlight)
        {
            ILookup<string, Measurement> loads = await AlternatingRunner.RunAsync(
                clusters, settings.Turns, (cluster, _) => MeasureAsync(callers[cluster], inFlight, settings.Seconds));
            foreach (IGrouping<string, Measurement> side in loads)
            {
                Measurement median = Measurement.MedianOf([.. side]);
                string ratio = Alternation.Compare(
                    side.Select(load => load.WritesPerSecond),
                    loads[ComparedClusters.Orleans].Select(load => load.WritesPerSecond));
                Console.WriteLine($"| {inFlight} | {side.Key} | {median.WritesPerSecond:N0} | {ratio} "
                    + $"| {median.P50.TotalMicroseconds:N0} µs | {median.P99.TotalMicroseconds:N0} µs "
                    + $"| {median.Failures:N0} |");
            }
        }
    }

    private static async Task<NodeProcess> PrepareCallerAsync(OwnerCluster cluster)
    {
        NodeProcess[] followers = await cluster.FindFollowersAsync();
        (NodeProcess caller, NodeProcess owner) = (followers[0], followers[1]);
        await owner.AcquireAsync(CalledKeys, mustBeLocal: true);
        return (await caller.PostAsync<int?[]>(NodePaths.Owners, CalledKeys)).All(id => id == owner.Id)
            ? caller
            : throw new InvalidOperationException($"The keys of {cluster.Side} are not on the expected node.");
    }

    private static Task<Measurement> MeasureAsync(NodeProcess caller, int inFlight, double seconds) =>
        caller.PostAsync<Measurement>($"{NodePaths.Calls}?inFlight={inFlight}&seconds={seconds}", CalledKeys);
}
