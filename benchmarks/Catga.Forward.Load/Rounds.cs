using Catga.Forward.Load.Loads;
using Catga.Raft.Load.Reporting;

namespace Catga.Forward.Load;

/// <summary>Alternates between all targets and clusters, so that machine noise affects all equally.</summary>
internal static class Rounds
{
    /// <summary>Returns the measurements of each cluster.</summary>
    public static async Task<ILookup<LoadedCluster, Measurement>> RunAsync(
        IEnumerable<LoadedCluster> clusters, LoadSettings settings, CancellationToken cancellationToken)
    {
        (int InFlight, string Target, LoadedCluster Cluster)[] loads =
        [
            .. from inFlight in settings.InFlight
            from target in settings.Targets.Distinct(StringComparer.Ordinal)
            from cluster in clusters
            where target != LoadTargets.Owner || cluster.HasOwner
            select (inFlight, target, cluster),
        ];
        foreach ((int inFlight, string target, LoadedCluster cluster) in loads)
            await cluster.MeasureAsync(target, inFlight, settings.WarmUp / settings.InFlight.Count, cancellationToken);

        List<(LoadedCluster Cluster, Measurement Load)> measured = [];
        for (int round = 0; round < settings.Rounds; round++)
        {
            foreach ((int inFlight, string target, LoadedCluster cluster) in loads)
            {
                Measurement load = await cluster.MeasureAsync(target, inFlight, settings.Seconds, cancellationToken);
                await Console.Error.WriteLineAsync(load.ToString(), cancellationToken);
                measured.Add((cluster, load));
            }

            // The first load of one round is the last one of the next.
            Array.Reverse(loads);
        }

        return measured.ToLookup(each => each.Cluster, each => each.Load);
    }
}
