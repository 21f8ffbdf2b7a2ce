using System.Diagnostics;
using Catga.Cluster.KeyedTasks;

namespace Catga.Testing.Clusters;

/// <summary>Advances a cluster's clock in steps, and lets the nodes finish their work before each step.</summary>
internal sealed class ClockAdvancer(TestCluster cluster, NodeActivity activity)
{
    private readonly HashSet<object> _blocked = [];

    // One second. Waits are counted in ticks, so that a stall of the whole process does not use them up.
    private int _maxTicksPerWait = 200;
    private int _ticksWaited;

    public async Task RunAsync(Func<bool> condition, TimeSpan step, TimeSpan timeout)
    {
        TimeSpan advancing = TimeSpan.Zero;
        TimeSpan waiting = TimeSpan.Zero;
        using PeriodicTimer ticks = new(RunningClock.Step);
        for (bool isMet = condition(); !isMet;)
        {
            if (advancing > timeout)
            {
                throw new TimeoutException(
                    $"The condition was still not met at the simulated time {cluster.Clock.GetUtcNow():u}.");
            }

            // Waits have a separate budget, so that busy nodes do not reduce the number of steps that a test can take.
            long start = Stopwatch.GetTimestamp();
            bool waits = waiting < timeout && ShouldWait();
            if (!waits)
                cluster.Clock.Advance(step);
            await ticks.WaitForNextTickAsync().ConfigureAwait(false);
            isMet = condition();
            if (waits)
                waiting += Stopwatch.GetElapsedTime(start);
            else
                advancing += Stopwatch.GetElapsedTime(start);
        }
    }

    private bool ShouldWait()
    {
        object[] running = [.. activity.Operations.Concat(FindBalancingRounds()).Except(_blocked)];
        if (running.Length > 0)
        {
            if (_ticksWaited++ < _maxTicksPerWait)
                return true;

            // These operations may await the clock or the test. Halving limits all such waits to two seconds in total.
            _blocked.UnionWith(running);
            _maxTicksPerWait /= 2;
        }

        _ticksWaited = 0;
        return false;
    }

    // To the other nodes, one that is late for its round appears to ignore its keys, so they would take them.
    private IEnumerable<Task> FindBalancingRounds() => cluster.Nodes
        .Select(node => node.Services.GetService<KeyedTaskHost>())
        .OfType<KeyedTaskHost>()
        .Select(host => host.LatestPause)
        .Where(pause => pause.IsCompleted);
}
