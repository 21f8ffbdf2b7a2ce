using System.Diagnostics;
using System.Diagnostics.Metrics;
using Catga.Telemetry;

namespace Catga.Cluster.Telemetry;

/// <summary>The metrics and the activity source of the cluster.</summary>
internal static class ClusterInstruments
{
    /// <summary>Named like the mediator's source, so that a trace shows the whole path of a command.</summary>
    internal static readonly ActivitySource Source = new(CatgaTelemetry.ActivitySourceName);

    private static readonly Meter Meter = new(ClusterTelemetry.MeterName);

    internal static readonly Histogram<double> ForwardDuration = Meter.CreateHistogram<double>(
        ClusterTelemetry.ForwardDuration, "s", "The duration of forwarded commands.", tags: null,
        new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
        });

    internal static readonly Counter<long> LeaderChanges = Meter.CreateCounter<long>(
        ClusterTelemetry.LeaderChanges, "{change}", "The number of leader changes that this node has observed.");

    private static readonly Counter<long> TaskRestarts = Meter.CreateCounter<long>(
        ClusterTelemetry.TaskRestarts, "{restart}", "Singleton and keyed tasks that failed and will be restarted.");

    private static readonly Counter<long> EndedClaims = Meter.CreateCounter<long>(
        ClusterTelemetry.EndedClaims, "{claim}", "The claims that have ended.");

    internal static void CountClaimEnd(string node, string name, KeyClaimEndReason reason) => EndedClaims.Add(
        1,
        new(ClusterTelemetry.Node, node),
        new(ClusterTelemetry.ClaimName, name),
        new(ClusterTelemetry.ClaimEndReason, reason switch
        {
            KeyClaimEndReason.Disposed => "disposed",
            KeyClaimEndReason.Replaced => "replaced",
            KeyClaimEndReason.Expired => "expired",
            KeyClaimEndReason.NodeStopping => "node_stopping",
            KeyClaimEndReason.NodeDrained => "node_drained",
            KeyClaimEndReason.Fenced => "fenced",
            _ => throw new UnreachableException(),
        }));

    internal static void CountRestart(string node, string task) =>
        TaskRestarts.Add(1, new(ClusterTelemetry.Node, node), new(ClusterTelemetry.TaskName, task));
}
