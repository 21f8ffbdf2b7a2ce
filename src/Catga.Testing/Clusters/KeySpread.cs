using System.Diagnostics;
using Catga.Cluster.KeyedTasks;

namespace Catga.Testing.Clusters;

/// <summary>Lets the nodes have rounds until each key of a task has its place.</summary>
internal static class KeySpread
{
    // A task that never awaits anything does not show that it has started.
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(5);

    public static async Task<IReadOnlyDictionary<string, TestNode>> RunAsync(
        TestCluster cluster, Type type, TimeSpan timeout)
    {
        (TestNode Node, KeyedTaskHost Host)[] nodes =
        [
            .. cluster.Nodes.Select(node => (node, host: node.Services.GetService<KeyedTaskHost>()!))
                .Where(each => each.host?.Tasks.Any(task => task.Definition.Type == type) == true),
        ];
        if (nodes.Length == 0)
            throw new InvalidOperationException($"No node runs {type.Name}. Call AddSingletonTasks<{type.Name}>().");

        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer steps = new(RunningClock.Step);

        // The first quiet round of a node can be older than what another one has just done.
        for (int quiet = 0; quiet < 2;)
        {
            Task<bool[]> round = Task.WhenAll(nodes.Select(each => each.Host.HurryAsync()));
            TimeSpan left = timeout - Stopwatch.GetElapsedTime(start);
            await ((Task)round).WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, TimeProvider.System)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!round.IsCompleted || left <= TimeSpan.Zero)
            {
                throw new TimeoutException(string.Join(' ', nodes.SelectMany(each => each.Host.Tasks)
                    .SelectMany(task => task.Problems).Distinct().Prepend($"The keys of {type.Name} still move.")));
            }

            quiet = Array.TrueForAll(await round.ConfigureAwait(false), isSettled => isSettled) ? quiet + 1 : 0;
            await steps.WaitForNextTickAsync().ConfigureAwait(false);
        }

        (TestNode Node, KeyRun Run)[] runs =
        [
            .. from each in nodes
               from task in each.Host.Tasks
               where task.Definition.Type == type
               from run in task.Runs
               select (each.Node, run),
        ];
        await Task.WhenAll(runs.Select(each => each.Run.Started)).WaitAsync(LongestStart, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return runs.DistinctBy(each => each.Run.Key, StringComparer.Ordinal)
            .ToDictionary(each => each.Run.Key, each => each.Node, StringComparer.Ordinal);
    }
}
