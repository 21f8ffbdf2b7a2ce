using System.Globalization;

namespace Catga.Jobs.Entries;

/// <summary>The keys of jobs and runs, and of the small entries that serve as their indexes.</summary>
/// <remarks>
/// The replicated store hides these keys from applications, and nodes of every version can apply them. Runs without a
/// queue, which earlier releases stored, have their own keys.
/// </remarks>
internal static class JobKeys
{
    internal const string Jobs = ReservedPrefix + "job/";
    internal const string NextJobs = ReservedPrefix + "next-job/";
    internal const string UnqueuedRuns = ReservedPrefix + "run-state/";
    internal const string Handlers = ReservedPrefix + "handler/";
    internal const string CoordinationRecords = ReservedPrefix + "work-mark/";

    private const string ReservedPrefix = "\0catga/";
    private const int IdLength = 36;
    private const int TimeLength = 19;

    internal static string OfRun(Guid id, bool isQueued) => $"{ReservedPrefix}{(isQueued ? "work" : "run")}/{id}";

    internal static string OfNext(string job, DateTimeOffset next) => $"{NextJobs}{Digits(next.UtcTicks)}/{job}";

    internal static string OfUnqueuedState(JobRunState state) => $"{UnqueuedRuns}{state}/";

    internal static string OfQueuedState(JobRunState state, bool isRetried) =>
        $"{ReservedPrefix}work-state/{(isRetried ? "Retried" : state)}/";

    internal static string OfHistory(string job, bool isQueued) =>
        $"{ReservedPrefix}{(isQueued ? "work" : "job")}-history/{job}\0";

    // The newest run has the lowest number, so that it comes first.
    internal static string OfDue(DateTimeOffset due) => Digits(long.MaxValue - due.UtcTicks);

    internal static string OfStage(RunStage stage) => $"{ReservedPrefix}work-line/{(int)stage}/";

    internal static string OfQueueStage(string queue, RunStage stage, string? key = null) =>
        key is null ? $"{OfStage(stage)}{queue}/" : $"{ReservedPrefix}work-key/{queue}/{key}/{(int)stage}/";

    /// <summary>Returns the entries of the indexes. Each key ends with a time and the id.</summary>
    internal static IEnumerable<(string Key, string Value)> IndexesOf(JobRun run)
    {
        string end = $"{Digits(run.StartAt.UtcTicks)}/{run.Id}";
        if (run.Queue is null || run.Job.Length > 0)
            yield return ($"{OfHistory(run.Job, run.Queue is not null)}{OfDue(run.DueAt)}/{run.Id}", $"{run.Id}");
        if (run.Queue is not { } queue)
        {
            yield return (OfUnqueuedState(run.State) + end, $"{run.Id}");
            yield break;
        }

        // The values let a reader count and skip runs without reading them.
        yield return (OfQueuedState(run.State, run.IsRetried) + end, (run.IsBlocked ? "!" : "") + queue);
        yield return (OfQueueStage(queue, run.Stage) + end, run.Message);
        if (run.HoldsKey || run.IsBlocked)
            yield return (OfQueueStage(queue, run.Stage, run.Key) + end, run.Message);
    }

    internal static Guid IdIn(string key) => Guid.Parse(key.AsSpan(key.Length - IdLength));

    internal static DateTimeOffset TimeIn(string key) => new(
        long.Parse(key.AsSpan(key.Length - IdLength - 1 - TimeLength, TimeLength), CultureInfo.InvariantCulture),
        TimeSpan.Zero);

    private static string Digits(long number) => number.ToString("D19", CultureInfo.InvariantCulture);
}
