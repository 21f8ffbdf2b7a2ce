using Catga.Background;

namespace Catga.Jobs.Planning;

/// <summary>Decides what happens to a run. It has no clock and no store.</summary>
internal static class JobPlanner
{
    internal const int MostMissedRuns = 100;
    internal const int MostStartsWithoutAnswer = 3;

    internal static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10);

    /// <summary>Decides what to do with a job whose next run is due.</summary>
    /// <param name="job">The job. It has a next run, and this time has come.</param>
    /// <param name="timing">The schedule of the job.</param>
    /// <param name="now">The current time.</param>
    /// <param name="isBusy">Whether a run of the job has not ended.</param>
    /// <returns>
    /// The changed job and its new runs. At most one of them waits for its start. Null when the job has to wait for the
    /// end of its previous run.
    /// </returns>
    internal static JobChanges? Plan(JobRecord job, JobTiming timing, DateTimeOffset now, bool isBusy)
    {
        if (job.RunsAllMissed)
            return isBusy ? null : PlanNextMissed(job, timing, now);

        DateTimeOffset due = job.NextRun!.Value;
        DateTimeOffset newest = timing.Newest(now, due);
        List<JobRun> runs = [];
        if (newest > due)
            runs.Add(Ended(job, due, now, JobRunState.Missed, $"The run that was due at {newest:u} took its place."));

        runs.Add(
            now - newest > job.CatchUpWithin
                ? Ended(job, newest, now, JobRunState.Missed, "No node could start the run in time.")
                : isBusy
                    ? Ended(job, newest, now, JobRunState.Skipped, "The previous run had not ended.")
                    : Create(job, newest));
        return Advance(job, timing.Next(now > newest ? now : newest, newest), runs);
    }

    /// <summary>Decides what to do after an attempt that has failed.</summary>
    /// <param name="run">The run, as it was stored when the attempt began.</param>
    /// <param name="error">Why the attempt failed.</param>
    /// <param name="job">The job; null for a delayed command.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The run, which has failed or waits for its next attempt.</returns>
    internal static JobRun Fail(JobRun run, string error, JobRecord? job, DateTimeOffset now)
    {
        JobRun failed = run with { Failures = run.Failures + 1, Error = error };
        DateTimeOffset next = now + Pauses.After(failed.Failures, FirstPause, TimeSpan.FromDays(365), factor: 6);
        return failed.Failures < (job?.MaxAttempts ?? 3) && (job?.NextRun is not { } following || next < following)
            ? failed with { State = JobRunState.Waiting, StartAt = next }
            : failed with { State = JobRunState.Failed, EndedAt = now };
    }

    /// <summary>Decides what to do with a run whose attempt has ended without an answer.</summary>
    /// <param name="run">The run, as it was stored when the attempt began.</param>
    /// <param name="reason">Why there is no answer.</param>
    /// <param name="now">The current time.</param>
    /// <param name="pause">The time until the next attempt.</param>
    /// <returns>The run, which has failed, or waits for an attempt with the same id.</returns>
    internal static JobRun Repeat(JobRun run, string reason, DateTimeOffset now, TimeSpan pause = default)
    {
        if (run.Starts - run.Failures >= MostStartsWithoutAnswer)
            return run with { State = JobRunState.Failed, EndedAt = now, Error = reason };

        // A run is stored as running shortly before its time, which may not have come.
        DateTimeOffset next = now + pause > run.StartAt ? now + pause : run.StartAt;
        return run with { State = JobRunState.Waiting, StartAt = next, Error = reason };
    }

    private static JobChanges PlanNextMissed(JobRecord job, JobTiming timing, DateTimeOffset now)
    {
        DateTimeOffset due = job.NextRun!.Value;
        DateTimeOffset oldest = timing.Newest(now, due);
        for (int count = 1; count < MostMissedRuns && oldest > due; count++)
            oldest = timing.Newest(oldest - TimeSpan.FromTicks(1), due);

        List<JobRun> runs = [];
        if (oldest > due)
            runs.Add(Ended(job, due, now, JobRunState.Missed, $"Only the last {MostMissedRuns} runs are made up for."));
        runs.Add(Create(job, oldest));
        return Advance(job, timing.Next(oldest, oldest), runs);
    }

    private static JobChanges Advance(JobRecord job, DateTimeOffset? next, List<JobRun> runs) => new()
    {
        Jobs = [job with { NextRun = next, LastRunId = runs[^1].Id }],
        Runs = runs,
    };

    internal static JobRun Create(JobRecord job, DateTimeOffset due) => new()
    {
        Id = RunIds.Of(job.Name, due),
        Job = job.Name,
        Message = job.Message,
        Content = job.Content,
        DueAt = due,
        StartAt = due,
    };

    private static JobRun Ended(
        JobRecord job, DateTimeOffset due, DateTimeOffset now, JobRunState state, string reason) =>
        Create(job, due) with { State = state, EndedAt = now, Error = reason };
}
