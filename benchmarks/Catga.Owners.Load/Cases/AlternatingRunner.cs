using Catga.Owners.Load.Clusters;

namespace Catga.Owners.Load.Cases;

/// <summary>Alternates between running clusters, so that machine noise affects all equally.</summary>
internal static class AlternatingRunner
{
    /// <summary>Returns the results of each side, in the order of the turns.</summary>
    public static async Task<ILookup<string, T>> RunAsync<T>(
        IEnumerable<OwnerCluster> clusters, int turns, Func<OwnerCluster, int, Task<T>> measure)
    {
        List<OwnerCluster> order = [.. clusters];
        List<(string Side, T Result)> measured = [];
        for (int turn = 0; turn < turns; turn++, order.Reverse())
        {
            foreach (OwnerCluster cluster in order)
            {
                T result = await measure(cluster, turn);
                await Console.Error.WriteLineAsync($"{cluster.Side}: {result}");
                measured.Add((cluster.Side, result));
            }
        }

        return measured.ToLookup(each => each.Side, each => each.Result, StringComparer.Ordinal);
    }
}
