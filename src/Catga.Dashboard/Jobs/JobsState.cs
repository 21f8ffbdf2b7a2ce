using System.Text.Json.Serialization;
using Catga.Dashboard.Lists;
using Catga.Jobs;

namespace Catga.Dashboard.Jobs;

/// <summary>What the page shows about jobs and delayed commands.</summary>
/// <param name="Jobs">The first jobs, in the order of their names.</param>
/// <param name="FailedRuns">The runs that have failed, oldest first.</param>
internal sealed record JobsState(IReadOnlyList<JobSummary> Jobs, IReadOnlyList<RunSummary> FailedRuns)
{
    /// <summary>Whether there are further jobs, which the page does not show.</summary>
    public bool HasMore { get; init; }
}

/// <summary>How many runs each queue has.</summary>
internal sealed record QueuesState(IReadOnlyList<QueueStatus> Queues, RetriedItemExample? RetriedExample);

/// <summary>A job.</summary>
/// <param name="Name">The name of the job.</param>
/// <param name="Command">The name of its command.</param>
/// <param name="Schedule">A cron expression, or an interval such as <c>00:00:30</c>.</param>
/// <param name="TimeZone">The time zone of the cron expression.</param>
/// <param name="IsPaused">Whether an operator has paused the job.</param>
/// <param name="NextRun">When the next run is due; null if there is none.</param>
/// <param name="LastRun">The newest run; null if there was none.</param>
internal sealed record JobSummary(
    string Name, string Command, string Schedule, string TimeZone, bool IsPaused, DateTimeOffset? NextRun,
    RunSummary? LastRun)
{
    /// <summary>The run that has not ended, if the last one was skipped because of it.</summary>
    public RunSummary? SkippedFor { get; init; }

    /// <summary>The tenant that has saved the job; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Tenant { get; init; }
}

/// <summary>
/// One run of a job, or a delayed command, for which <paramref name="Job"/> is empty. <paramref name="At"/> is
/// when the run ended, began or was due, whichever is the last known. <paramref name="Error"/> is null unless the
/// run has failed.
/// </summary>
internal sealed record RunSummary(
    Guid Id, string Job, string Command, JobRunState State, DateTimeOffset At, int Attempts, string? Error)
{
    public static RunSummary Of(JobRun run) => new(
        run.Id, run.Job, run.Message, run.State, run.EndedAt ?? run.BeganAt ?? run.DueAt, run.Starts, run.Error);
}
