using System.Diagnostics.Metrics;
using Catga.Background;
using Catga.Jobs.Planning;
using Catga.Telemetry;

namespace Catga.Jobs.Execution;

/// <summary>Measures runs. The instruments are static because listeners find them by name process-wide.</summary>
internal static class RunMetrics
{
    private static readonly Meter Meter = new(CatgaTelemetry.MeterName);

    private static readonly InstrumentAdvice<double> Buckets =
        new() { HistogramBucketBoundaries = [0.005, 0.025, 0.1, 0.5, 2.5, 10, 60, 300, 1_800, 7_200] };

    private static readonly Histogram<double> Duration = Meter.CreateHistogram(
        CatgaTelemetry.RunDuration, "s", "The duration of run attempts.", tags: null, Buckets);

    private static readonly Histogram<double> WaitingTime = Meter.CreateHistogram(
        CatgaTelemetry.RunWaitingTime, "s", "How long due runs waited before they started.", tags: null, Buckets);

    private static readonly Counter<long> GivenUpRuns = Meter.CreateCounter<long>(
        CatgaTelemetry.RunGivenUp, "{run}", "Runs that have failed permanently, or were skipped or missed.");

    internal static KeyValuePair<string, object?> QueueTag(string? queue) =>
        new(CatgaTelemetry.QueueName, queue);

    internal static WorkLogScope LogScopeOf(JobRun run) =>
        WorkLogScope.OfRun(run.Id, run.Message, (string)QueueTag(run.Queue).Value!, run.Starts, run.Headers);

    internal static void RecordStart(JobRun run, DateTimeOffset now) =>
        WaitingTime.Record(double.Max((now - DueSince(run)).TotalSeconds, 0), QueueTag(run.Queue));

    /// <summary>When a run could first have started. An enqueued run has a backdated start time.</summary>
    internal static DateTimeOffset DueSince(JobRun run) => run.StartAt > run.DueAt ? run.StartAt : run.DueAt;

    internal static void RecordEnd(AttemptOutcome outcome, TimeSpan duration) => Duration.Record(
        duration.TotalSeconds,
        QueueTag(outcome.Run.Queue),
        new(CatgaTelemetry.RequestName, outcome.Run.Message),
        new(CatgaTelemetry.Outcome, outcome switch
        {
            { End: AttemptOutcomeKind.Interrupted } => "cancelled",
            { Error: null } => "success",
            _ => outcome.StackTrace is null ? "failure" : "exception",
        }));

    internal static void RecordGivenUp(JobRun run) => GivenUpRuns.Add(
        1,
        QueueTag(run.Queue),
        new(CatgaTelemetry.RequestName, run.Message),
        new(CatgaTelemetry.RunState, run.State switch
        {
            JobRunState.Skipped => "skipped",
            JobRunState.Missed => "missed",
            _ => "failed",
        }));
}
