using System.Diagnostics;
using Catga.Cluster.KeyedTasks;

namespace Catga.Testing.Clusters;

/// <summary>Advances a cluster's clock in steps, and can let the nodes finish their work between them.</summary>
internal sealed class ClockAdvancer(
    TestCluster cluster, RunningClock clock, NodeActivity activity, TimeSpan timeout, bool waitsForNodes)
{
    // One second. Waits are counted in ticks, so that a stall of the whole process does not use them up.
    private int _maxTicksPerWait = 200;

    // Waits have a separate budget, so that busy nodes do not reduce the number of steps that a test can take.
    private TimeSpan _timeWaited;

    public async Task RunAsync(Func<bool> condition, TimeSpan step)
    {
        ArgumentNullException.ThrowIfNull(condition);
        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer ticks = new(RunningClock.Step);
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(start) - _timeWaited > timeout)
            {
                throw new TimeoutException(
                    $"The condition was still not met at the simulated time {clock.Time.GetUtcNow():u}."
                    + (waitsForNodes ? "" : " The clock may have outrun the nodes. RunUntilAsync waits for them."));
            }

            await WaitForNodesAsync(ticks).ConfigureAwait(false);
            clock.Time.Advance(step);

            // The threads of the nodes need a moment to start their work.
            await ticks.WaitForNextTickAsync().ConfigureAwait(false);
            await WaitForNodesAsync(ticks).ConfigureAwait(false);
        }
    }

    // The clock stands still, so that a wait does not change the simulated time at which the condition is checked.
    private async Task WaitForNodesAsync(PeriodicTimer ticks)
    {
        if (!waitsForNodes)
            return;

        using IDisposable pause = clock.Pause();
        for (int tick = 0; _timeWaited < timeout && FindRunning() is { Length: > 0 } running; tick++)
        {
            if (tick == _maxTicksPerWait)
            {
                // These operations may await the clock or the test. Halving limits such waits to two seconds in total.
                Array.ForEach(running, activity.MarkBlocked);
                _maxTicksPerWait /= 2;
                return;
            }

            long start = Stopwatch.GetTimestamp();
            await ticks.WaitForNextTickAsync().ConfigureAwait(false);
            _timeWaited += Stopwatch.GetElapsedTime(start);
        }
    }

    private object[] FindRunning() =>
        [.. activity.Operations.Concat(FindBalancingRounds()).Where(operation => !activity.IsBlocked(operation))];

    // To the other nodes, one that is late for its round appears to ignore its keys, so they would take them.
    private IEnumerable<Task> FindBalancingRounds() => cluster.Nodes
        .Select(node => node.Services.GetService<KeyedTaskHost>())
        .OfType<KeyedTaskHost>()
        .Select(host => host.LatestPause)
        .Where(pause => pause.IsCompleted);
}
