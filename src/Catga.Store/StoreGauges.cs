using System.Diagnostics.Metrics;
using System.Globalization;
using Catga.Cluster.Telemetry;
using Catga.Store.Adapters;
using Catga.Store.Machine;
using Catga.Store.State;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Store;

/// <summary>Provides metrics about the store and its outbox.</summary>
/// <remarks>A process can contain several nodes. Each has its own meter, which ends with the node.</remarks>
internal sealed class StoreGauges(StoreLogClient log, IOptions<StoreOptions> options) : IHostedService, IDisposable
{
    private Meter? _meter;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _meter = new Meter(ClusterTelemetry.MeterName);
        _meter.CreateObservableGauge(
            ClusterTelemetry.OutboxPending,
            () => Measure((long)log.State[StoreTable.Messages].Count),
            "{message}",
            "Number of outbox messages that have not been published yet.");
        _meter.CreateObservableGauge(
            ClusterTelemetry.OutboxDeadLetters,
            () => Measure((long)log.State[StoreTable.Dead].Count),
            "{message}",
            "Number of dead letters in the outbox.");
        _meter.CreateObservableGauge(
            ClusterTelemetry.StoreUtilization,
            () => Measure((double)log.State.Cost / options.Value.MaxStoreBytes),
            "1",
            "Fraction of StoreOptions.MaxStoreBytes that is in use.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => _meter?.Dispose();

    private Measurement<T> Measure<T>(T value)
        where T : struct => new(value, new KeyValuePair<string, object?>(ClusterTelemetry.Node, log.Status.Node.Value));
}

/// <summary>
/// Reports <see cref="HealthStatus.Degraded"/> when the store is almost full, or when nothing sends the messages of the
/// outbox. The node can still serve requests, so it is never unhealthy.
/// </summary>
internal sealed class StoreHealthCheck(
    StoreLogClient log, MissingOutboxRelayDetector outbox, IOptions<StoreOptions> options)
    : IHealthCheck
{
    private const double WarningShare = 0.8;

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        long used = log.State.Cost;
        long limit = options.Value.MaxStoreBytes;
        double share = (double)used / limit;
        Dictionary<string, object> facts = new(StringComparer.Ordinal) { ["UsedBytes"] = used, ["MaxBytes"] = limit };
        return Task.FromResult(
            share >= WarningShare ? HealthCheckResult.Degraded(Describe(share, log.State), data: facts)
            : outbox.HasNoSender ? HealthCheckResult.Degraded(MissingOutboxRelayDetector.Advice, data: facts)
            : HealthCheckResult.Healthy("The store has enough space", facts));
    }

    private static string Describe(double share, StoreState state) => string.Create(
        CultureInfo.InvariantCulture,
        $"The store uses {100 * share:0} % of StoreOptions.MaxStoreBytes. It rejects new entries at "
        + $"{100 * StoreCapacity.OrdinaryShare:0} % or more. "
        + $"{StoreErrors.AdviseOnSpace(state)}, or raise the limit");
}
