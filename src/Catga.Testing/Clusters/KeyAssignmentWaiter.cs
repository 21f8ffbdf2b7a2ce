using System.Diagnostics;
using Catga.Cluster.KeyedTasks;

namespace Catga.Testing.Clusters;

/// <summary>Runs balancing rounds on all nodes until each key of a task is assigned to a node.</summary>
internal sealed class KeyAssignmentWaiter(TestCluster cluster, Type type)
{
    // Bounds the wait, because a task that never awaits does not signal its start, and a task can ignore cancellation.
    private static readonly TimeSpan StartOrEndTimeout = TimeSpan.FromSeconds(5);

    private readonly (TestNode Node, KeyedTaskHost Host)[] _nodes =
    [
        .. cluster.AllNodes.Select(node => (node, host: node.Services.GetService<KeyedTaskHost>()!))
            .Where(each => each.host?.Tasks.Any(task => task.Definition.Type == type) == true),
    ];

    // A node can die between two rounds, so filter the nodes each time.
    private IEnumerable<KeyedTaskHost> Hosts => _nodes.Where(each => each.Node.IsRunning).Select(each => each.Host);

    public async Task<IReadOnlyDictionary<string, TestNode>> RunAsync(TimeSpan timeout)
    {
        if (!Hosts.Any())
            throw new InvalidOperationException($"No node runs {type.Name}. Call AddSingletonTasks<{type.Name}>().");

        await SettleAsync(timeout).ConfigureAwait(false);
        (TestNode Node, KeyedTaskRunner Run)[] runs =
        [
            .. from each in _nodes
               from task in each.Host.Tasks
               where task.Definition.Type == type
               from run in task.Runs
               select (each.Node, run),
        ];
        await Task.WhenAll(runs.Select(each => each.Node.IsRunning ? each.Run.Started : each.Run.Completion))
            .WaitAsync(StartOrEndTimeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return runs.Where(each => each.Node.IsRunning).DistinctBy(each => each.Run.Key, StringComparer.Ordinal)
            .ToDictionary(each => each.Run.Key, each => each.Node, StringComparer.Ordinal);
    }

    private async Task SettleAsync(TimeSpan timeout)
    {
        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer steps = new(RunningClock.Step);

        // Require two idle rounds, because a node's first one may predate what another node has just done.
        for (int quiet = 0; quiet < 2;)
        {
            Task<bool[]> round = BalanceNowAsync();
            TimeSpan left = timeout - Stopwatch.GetElapsedTime(start);
            await ((Task)round).WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, TimeProvider.System)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!round.IsCompleted || left <= TimeSpan.Zero)
                throw new TimeoutException(string.Join(' ', FindObstacles().Distinct(StringComparer.Ordinal)));

            quiet = Array.TrueForAll(await round.ConfigureAwait(false), isSettled => isSettled) ? quiet + 1 : 0;
            await steps.WaitForNextTickAsync().ConfigureAwait(false);
        }
    }

    // A node that balances before the others have joined would start all keys, and then give most of them up.
    private async Task<bool[]> BalanceNowAsync()
    {
        await Task.WhenAll(Hosts.Select(host => host.FirstRound)).ConfigureAwait(false);
        return await Task.WhenAll(Hosts.Select(host => host.BalanceNowAsync())).ConfigureAwait(false);
    }

    private IEnumerable<string> FindObstacles()
    {
        yield return $"The keys of {type.Name} are still being rebalanced.";
        foreach (KeyedTaskCoordinator task in Hosts.SelectMany(host => host.Tasks))
        {
            string keys =
                KeyListFormatter.Join([.. task.Runs.Where(each => each.WaitsForFence).Select(each => each.Key)]);
            if (keys.Length > 0)
                yield return $"The store has not accepted the fencing tokens of these keys: {keys}.";
            foreach (KeyProblem problem in task.Problems)
                yield return problem.Text;
        }
    }
}
