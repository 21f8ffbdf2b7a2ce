using Catga.Jobs.Execution;

namespace Catga.Jobs.Tests.Harness;

internal static class ClusterShutdownExtensions
{
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(2);

    /// <summary>Lets the nodes store the outcomes of their runs, and then disposes of the cluster.</summary>
    /// <remarks>The disposal removes the leader first, so a node with an unsaved outcome would wait for ten seconds.</remarks>
    internal static async Task DrainAndDisposeAsync(this TestCluster cluster)
    {
        using CancellationTokenSource limit = new(LongestDrain);
        await Task.WhenAll(cluster.Nodes.Select(node => node.Services.GetRequiredService<ActiveRuns>().DrainAsync(limit.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        await cluster.DisposeAsync();
    }
}
