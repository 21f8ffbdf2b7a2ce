using System.Diagnostics;
using Catga.Compare.Load.Reporting;
using Shared;

namespace Catga.Compare.Load.Replicas;

/// <summary>The processes of one build. Each runs <see cref="ReplicaProgram"/>.</summary>
internal sealed class ReplicaSet(Func<PeerProcess[]> launch) : IAsyncDisposable
{
    private static readonly TimeSpan TimeToSnapshot = TimeSpan.FromSeconds(5);

    private PeerProcess[] _replicas = launch();

    /// <summary>Waits until each replica has started, and knows its leader.</summary>
    public Task WaitForStartAsync() => ReadAsync();

    /// <summary>Returns what one replica uses per second without a load.</summary>
    public Task<Cost> IdleAsync(TimeSpan duration) =>
        MeasureAsync(() => Task.Delay(duration), duration.TotalSeconds * _replicas.Length);

    /// <summary>Returns what all replicas use per operation in one turn. In a cluster, a follower sends.</summary>
    public async Task<Cost> RunAsync(Workload workload)
    {
        foreach (PeerProcess replica in _replicas)
        {
            ReplicaReply prepared = await replica.MeasureAsync<ReplicaReply>($"prepare {workload.Name}");
            if (prepared.IsLeader && _replicas.Length > 1)
                continue;
            double heap = await ReadHeapAsync(replica);
            Cost cost = await MeasureAsync(
                () => replica.MeasureAsync<ReplicaReply>($"run {workload.Name}"), workload.Operations);
            return cost with { Heap = (await ReadHeapAsync(replica) - heap) / workload.Operations };
        }

        throw new InvalidOperationException("The cluster has no follower.");

        async Task<long> ReadHeapAsync(PeerProcess replica)
        {
            if (!workload.MeasuresHeap)
                return 0;

            // After 100,000 entries, a snapshot removes most of the log from memory.
            await Task.Delay(TimeToSnapshot);
            return (await replica.MeasureAsync<ReplicaReply>("heap")).Heap;
        }
    }

    /// <summary>Kills all replicas, and returns what they use together until each can read its store again.</summary>
    public async Task<Cost> RestartAsync()
    {
        await DisposeAsync();
        long start = Stopwatch.GetTimestamp();
        _replicas = launch();
        await Task.WhenAll(_replicas.Select(replica => replica.MeasureAsync<ReplicaReply>("catch-up")));
        TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
        Cost[] costs = await ReadAsync();
        return new(costs.Sum(cost => cost.Processor), costs.Sum(cost => cost.Bytes), 0, elapsed.TotalMicroseconds);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (PeerProcess replica in _replicas)
            await replica.DisposeAsync();
    }

    private async Task<Cost> MeasureAsync(Func<Task> load, double operations)
    {
        await ReadAsync();
        long start = Stopwatch.GetTimestamp();
        await load();
        TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
        Cost[] costs = await ReadAsync();

        // In a cluster, the processes send the replies too.
        return new(
            costs.Sum(cost => cost.Processor) / operations,
            costs.Sum(cost => cost.Bytes) / operations,
            costs.Sum(cost => cost.RoundTrips) / operations / (_replicas.Length > 1 ? 2 : 1),
            elapsed.TotalMicroseconds / operations);
    }

    private Task<Cost[]> ReadAsync() =>
        Task.WhenAll(_replicas.Select(async replica => (await replica.MeasureAsync<ReplicaReply>("read")).Cost!));
}
