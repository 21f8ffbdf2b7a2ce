using System.Diagnostics.Metrics;
using Catga.Cluster.Engines;
using Catga.Cluster.Telemetry;

namespace Catga.Cluster.Owners;

/// <summary>Reports how many keys of each type this node owns through claims.</summary>
internal sealed class ActiveClaimsGauge(ClaimHost host, IClusterEngine engine, IEnumerable<ClaimDefinition> definitions)
    : IHostedService, IDisposable
{
    private readonly Meter _meter = new(ClusterTelemetry.MeterName);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _meter.CreateObservableGauge(
            ClusterTelemetry.ActiveClaims, Measure, "{claim}", "The keys that this node owns through claims.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => _meter.Dispose();

    private IEnumerable<Measurement<long>> Measure()
    {
        KeyClaimRunner[] claims = host.ListClaims();
        return definitions.Select(definition => new Measurement<long>(
            claims.Count(claim => claim.IsActive && claim.Name == definition.Name),
            KeyValuePair.Create<string, object?>(ClusterTelemetry.Node, engine.Status.NodeId),
            KeyValuePair.Create<string, object?>(ClusterTelemetry.ClaimName, definition.Name)));
    }
}
