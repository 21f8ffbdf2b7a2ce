using System.Diagnostics.Metrics;
using Catga.Jobs.Execution;
using Catga.Telemetry;

namespace Catga.Jobs.Queues;

/// <summary>Publishes the length and delay of each queue, from the status that was last read.</summary>
internal sealed class QueueMetrics : IDisposable
{
    private readonly Meter _meter = new(CatgaTelemetry.MeterName);

    public QueueMetrics()
    {
        _meter.CreateObservableGauge(
            CatgaTelemetry.QueueLength, () => Queues.SelectMany(MeasureLength), "{run}", "The runs in a queue.");
        _meter.CreateObservableGauge(
            CatgaTelemetry.QueueDelay,
            () => Queues.Select(queue => new Measurement<double>(
                (ReadAt - queue.OldestDue)?.TotalSeconds ?? 0, RunMetrics.QueueTag(queue.Name))),
            "s",
            "How long the next run in a queue has been due.");
    }

    internal IReadOnlyList<QueueStatus> Queues { get; set; } = [];

    internal DateTimeOffset ReadAt { get; set; }

    public void Dispose() => _meter.Dispose();

    private static IEnumerable<Measurement<long>> MeasureLength(QueueStatus queue) =>
        from each in ((string State, long Count)[])
        [
            ("waiting", queue.Waiting),
            ("retried", queue.Retried),
            ("running", queue.Running),
            ("failed", queue.Failed),
            ("due", queue.Due), ("blocked", queue.Blocked),
        ]
        select new Measurement<long>(
            each.Count,
            RunMetrics.QueueTag(queue.Name),
            KeyValuePair.Create<string, object?>(CatgaTelemetry.RunState, each.State));
}
