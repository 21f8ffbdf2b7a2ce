using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Telemetry;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Tests.Testing;

/// <summary>Keys run on the nodes that can run them, and all tasks together are balanced.</summary>
public sealed class KeyPlacementTests
{
    private readonly RecordingKeySource _feeds = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Six_tasks_with_one_key_each_are_spread_even_if_one_node_had_them_all()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 0, configure: services =>
        {
            foreach (int number in Enumerable.Range(1, 6))
                services.AddSingletonTasks<Reader>([$"key-{number}"], $"task-{number}");
        });
        int[] atFirst = await _feeds.CountAsync(cluster);
        foreach (TestNode node in cluster.Followers)
            (await node.Control().DrainNodeAsync(node.Name, TestToken)).GetValueOrThrow();
        int[] drained = await _feeds.CountAsync(cluster);
        int starts = _feeds.Starts.Count;

        foreach (TestNode node in cluster.Followers)
            (await node.Control().ResumeNodeAsync(node.Name, TestToken)).GetValueOrThrow();

        Assert.Equal([[2, 2, 2], [6, 0, 0], [2, 2, 2]], [atFirst, drained, await _feeds.CountAsync(cluster)]);
        Assert.InRange(_feeds.Starts.Count - starts, 4, 5);
    }

    [Fact]
    public async Task The_keys_of_a_node_whose_task_always_throws_move_away_and_no_other_key_is_interrupted()
    {
        _feeds.Fails = static (node, _) => node == "node3";
        await using TestCluster cluster = await _feeds.StartAsync(keys: 12);
        Run[] healthy = [.. _feeds.Running.Where(run => run.Node != "node3")];

        await cluster.RunUntilAsync(() => _feeds.Running.Count(run => run.Node != "node3") == 12);
        int starts = _feeds.Starts.Count;
        await cluster.PassAsync(steps: 6, secondsEach: 20);

        HealthReport health = await cluster.Nodes[2].Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(TestToken);
        Assert.Equal([6, 6, 0], (IEnumerable<int>)await _feeds.CountAsync(cluster));
        Assert.Equal(starts, _feeds.Starts.Count);
        Assert.DoesNotContain(healthy, run => run.Cancelled.IsCancellationRequested);
        Assert.StartsWith("Reader keeps failing on node3", health.Entries["catga-tasks"].Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_key_is_interrupted_for_a_failing_node_on_which_one_key_fails_later_than_the_others()
    {
        _feeds.Fails = static (node, _) => node == "node3";
        await using TestCluster cluster = await _feeds.StartAsync(
            keys: 12, hasStore: false, services => services.AddSingleton<IKeyFences, FencesThatDelayOneRestart>());
        Run[] healthy = [.. _feeds.Running];

        await cluster.RunUntilAsync(() => _feeds.Running.Length >= 11);
        await cluster.PassAsync(steps: 1, secondsEach: 20);

        Assert.DoesNotContain(healthy, run => run.Cancelled.IsCancellationRequested);
    }

    [Fact]
    public async Task A_node_that_has_recovered_retries_one_key_and_then_gets_its_share_again()
    {
        _feeds.Fails = static (node, _) => node == "node3";
        await using TestCluster cluster = await _feeds.StartAsync(keys: 12);
        await cluster.RunUntilAsync(() => _feeds.Running.Count(run => run.Node != "node3") == 12);

        _feeds.Fails = static (_, _) => false;
        await cluster.PassAsync(steps: 1, secondsEach: 301);
        await cluster.PassAsync(steps: 2, secondsEach: 20);

        Assert.Equal([4, 4, 4], (IEnumerable<int>)await _feeds.CountAsync(cluster));
    }

    [Fact]
    public async Task A_key_that_fails_everywhere_is_tried_on_each_node_and_is_counted_by_the_metrics()
    {
        const string Name = "failing everywhere";
        ConcurrentDictionary<string, long> values = new(StringComparer.Ordinal);
        using MeterListener listener = Listen(Name, values);
        _feeds.Fails = static (_, key) => key == "bad";
        await using TestCluster cluster = await _feeds.StartAsync(
            keys: 0, configure: services => services.AddSingletonTasks<Reader>(["bad", "good"], Name));

        await cluster.RunUntilAsync(() => Tries().Length >= 12);
        await cluster.PassAsync(steps: 4, secondsEach: 31);
        listener.RecordObservableInstruments();

        Assert.Equal(3, Tries().Select(run => run.Token).Distinct().Count());
        Assert.Equal(3, Tries().Select(run => run.Node).Distinct(StringComparer.Ordinal).Count());
        Assert.Equal(1, values[ClusterTelemetry.UnservedKeys]);
        Assert.InRange(values[ClusterTelemetry.TaskRestarts], 12, Tries().Length);

        Run[] Tries() => [.. _feeds.Starts.Where(run => run.Key == "bad")];
    }

    private static MeterListener Listen(string task, ConcurrentDictionary<string, long> values)
    {
        MeterListener listener = new()
        {
            InstrumentPublished = static (instrument, listening) =>
            {
                if (instrument.Name is ClusterTelemetry.UnservedKeys or ClusterTelemetry.TaskRestarts)
                    listening.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags.ToArray().Contains(new(ClusterTelemetry.TaskName, task)))
                values.AddOrUpdate(instrument.Name, value, (_, sum) => instrument.IsObservable ? value : sum + value);
        });
        listener.Start();
        return listener;
    }

    /// <summary>Never responds to the first key of a node that restarts, as if its attempts took much longer.</summary>
    private sealed class FencesThatDelayOneRestart : IKeyFences
    {
        private readonly ConcurrentDictionary<KeyFence, bool> _raised = new();
        private int _restarts;

        public Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken) =>
            !_raised.TryAdd(fence, value: true) && Interlocked.Increment(ref _restarts) == 1
                ? new TaskCompletionSource<CatgaError?>().Task.WaitAsync(cancellationToken)
                : Task.FromResult<CatgaError?>(null);

        public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
