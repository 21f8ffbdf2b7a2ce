using Catga.Background;

namespace Catga.Jobs.Planning;

/// <summary>Decides what happens to a run. It has no clock and no store.</summary>
internal static class JobPlanner
{
    internal const int MostMissedRuns = 100;
    internal const int MostStartsWithoutAnswer = 3;

    internal const string EndedInTheMiddle = "The process ended while the command ran.";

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

    /// <summary>Drops the digits that databases do not keep. A record must be equal to its stored copy.</summary>
    internal static DateTimeOffset Round(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    /// <summary>Gives a run of a queue to a worker.</summary>
    internal static JobRun Claim(JobRun run, string worker, string node, DateTimeOffset now) =>
        run with { State = JobRunState.Running, Starts = run.Starts + 1, Worker = worker, Node = node, BeganAt = now };

    /// <summary>Decides what to do after an attempt.</summary>
    /// <param name="outcome">How it has ended, with the run as it is stored.</param>
    /// <param name="job">The job; null for other runs.</param>
    /// <param name="settings">The attempts and pauses of a run in a queue; null for other runs.</param>
    /// <param name="now">The current time.</param>
    internal static JobRun End(
        AttemptOutcome outcome, JobRecord? job, BackgroundAttribute? settings, DateTimeOffset now)
    {
        JobRun run = outcome.Run;
        JobRun explained =
            run with { StackTrace = outcome.StackTrace, TraceParent = run.TraceParent ?? outcome.TraceParent };
        return outcome.End switch
        {
            AttemptEnd.Succeeded or AttemptEnd.Committed => Succeed(run, now),
            _ when run.IsStopping => Cancel(run, now),
            AttemptEnd.Failed => Fail(explained, outcome.Error!, job, now, settings),
            AttemptEnd.Refused => Fail(explained, outcome.Error!, job: null, now, new() { MaxAttempts = 1 }),
            AttemptEnd.Unknown => Repeat(explained, outcome.Error!, now, FirstPause),

            // The attempt does not count, because the command is not the reason.
            _ => run with
            {
                State = JobRunState.Waiting,
                Starts = run.Starts - 1,
                StartAt = outcome.End == AttemptEnd.Postponed ? now + FirstPause : run.StartAt,
            },
        };
    }

    /// <summary>
    /// Ends a run. In a queue, its time is its place in the history, so a long run does not leave first.
    /// </summary>
    internal static JobRun Succeed(JobRun run, DateTimeOffset now) => run with
    {
        State = JobRunState.Succeeded,
        StartAt = run.Queue is null ? run.StartAt : now,
        EndedAt = now,
        Error = null,
        StackTrace = null,
    };

    /// <summary>Ends a run that somebody has stopped. Its time is its place in the history.</summary>
    internal static JobRun Cancel(JobRun run, DateTimeOffset now) =>
        run with { State = JobRunState.Cancelled, StartAt = now, EndedAt = now, IsBlocked = false };

    /// <summary>Decides what to do after an attempt that has failed.</summary>
    /// <param name="run">The run, as it was stored when the attempt began.</param>
    /// <param name="error">Why the attempt failed.</param>
    /// <param name="job">The job; null for other runs.</param>
    /// <param name="now">The current time.</param>
    /// <param name="settings">The attempts and pauses of a run in a queue; null for other runs.</param>
    /// <returns>The run, which has failed or waits for its next attempt.</returns>
    internal static JobRun Fail(
        JobRun run, string error, JobRecord? job, DateTimeOffset now, BackgroundAttribute? settings = null)
    {
        JobRun failed = run with { Failures = run.Failures + 1, Error = error };
        DateTimeOffset next = now + (settings is null
            ? Pauses.After(failed.Failures, FirstPause, TimeSpan.FromDays(365), factor: 6)
            : Pauses.After(
                failed.Failures,
                TimeSpan.FromSeconds(settings.FirstPauseSeconds),
                TimeSpan.FromSeconds(int.Max(settings.FirstPauseSeconds, settings.LongestPauseSeconds)),
                factor: 3));
        return failed.Failures < (job?.MaxAttempts ?? settings?.MaxAttempts ?? 3)
            && (job?.NextRun is not { } following || next < following)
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
        if (run.IsStopping)
            return Cancel(run, now);
        if (run.Starts - run.Failures >= MostStartsWithoutAnswer)
            return run with { State = JobRunState.Failed, EndedAt = now, Error = reason };

        // A run is stored as running shortly before its time, which may not have come. In a queue, it keeps its place.
        bool keepsTime = now + pause <= run.StartAt || (run.Queue is not null && pause == TimeSpan.Zero);
        DateTimeOffset next = keepsTime ? run.StartAt : now + pause;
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
