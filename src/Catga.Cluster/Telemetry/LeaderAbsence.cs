using System.Diagnostics.Metrics;
using Catga.Cluster.Engines;

namespace Catga.Cluster.Telemetry;

/// <summary>Reports how long this node has been without a leader.</summary>
internal sealed class LeaderAbsence(IClusterEngine engine, IClusterCoordinator coordinator, TimeProvider clock)
    : IHostedService, IDisposable
{
    private const long HasLeader = long.MinValue;

    private readonly Meter _meter = new(ClusterTelemetry.MeterName);
    private IDisposable? _subscription;
    private long _absentSince = HasLeader;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _subscription = engine.OnChanged(() => Update());
        Update();
        _meter.CreateObservableGauge(
            ClusterTelemetry.LeaderAbsence,
            () => new Measurement<double>(
                Update().TotalSeconds, KeyValuePair.Create<string, object?>(ClusterTelemetry.Node, coordinator.NodeId)),
            "s",
            "How long this node has been without a leader.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        Interlocked.Exchange(ref _subscription, null)?.Dispose();
        _meter.Dispose();
    }

    private TimeSpan Update()
    {
        if (coordinator.Status.LeaderEndpoint is not null)
        {
            Volatile.Write(ref _absentSince, HasLeader);
            return TimeSpan.Zero;
        }

        long since = Interlocked.CompareExchange(ref _absentSince, clock.GetTimestamp(), HasLeader);
        return since == HasLeader ? TimeSpan.Zero : clock.GetElapsedTime(since);
    }
}
