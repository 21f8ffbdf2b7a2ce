using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Catga.Telemetry;

/// <summary>The activity source and the metric instruments.</summary>
/// <remarks>
/// They are static because listeners find them by name in the whole process. If a behavior got them from the container,
/// it would need a constructor parameter and could no longer be a singleton. They have no state.
/// </remarks>
internal static class CatgaInstruments
{
    private static readonly Meter Meter = new(CatgaTelemetry.MeterName);

    internal static readonly ActivitySource Source = new(CatgaTelemetry.ActivitySourceName);

    internal static readonly Histogram<double> RequestDuration = Meter.CreateHistogram<double>(
        CatgaTelemetry.RequestDuration, "s", "Duration of requests.", tags: null,
        new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries =
                [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
        });

    internal static readonly Counter<long> OutboxPublished = Meter.CreateCounter<long>(
        CatgaTelemetry.OutboxPublished, "{message}", "Number of messages published from the outbox.");

    internal static readonly Counter<long> OutboxFailed = Meter.CreateCounter<long>(
        CatgaTelemetry.OutboxFailed, "{attempt}", "Number of failed attempts to publish from the outbox.");

    internal static readonly Counter<long> OutboxDead = Meter.CreateCounter<long>(
        CatgaTelemetry.OutboxDead, "{message}", "Number of outbox messages that were dead-lettered.");

    internal static readonly Histogram<double> DeliveryDuration = Meter.CreateHistogram<double>(
        CatgaTelemetry.DeliveryDuration, "s", "Duration of message handling.", tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10, 60, 300] });

    internal static readonly Counter<long> DeliveryGivenUp = Meter.CreateCounter<long>(
        CatgaTelemetry.DeliveryGivenUp, "{message}", "Number of received messages that were dead-lettered.");

    /// <summary>Tells listeners in this process about each <see cref="RequestFailure"/>.</summary>
    internal static readonly DiagnosticListener Failures = new(CatgaTelemetry.MeterName);

    internal static bool HasRequestListeners => Source.HasListeners() || RequestDuration.Enabled;
}
