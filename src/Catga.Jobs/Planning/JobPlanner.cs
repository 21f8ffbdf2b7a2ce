using Catga.Background;
using Catga.Tenancy;

namespace Catga.Jobs.Planning;

/// <summary>Decides what happens to a run. It has no clock and no store.</summary>
internal static class JobPlanner
{
    internal const int MaxMissedRuns = 100;

    internal const string EndedInTheMiddle = "The process ended while the command ran.";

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
            runs.Add(Ended(job, due, now, JobRunState.Missed, $"The run that was due at {newest:u} replaced it."));

        runs.Add(
            now - newest > job.CatchUpWithin
                ? Ended(job, newest, now, JobRunState.Missed, "No node could start the run in time.")
                : isBusy
                    ? Ended(job, newest, now, JobRunState.Skipped, "The previous run had not finished.")
                    : Create(job, newest));
        return Advance(job, timing.Next(now > newest ? now : newest, newest), runs);
    }

    /// <summary>Drops the digits that databases do not keep. A record must be equal to its stored copy.</summary>
    internal static DateTimeOffset Round(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    /// <summary>Applies the decision of a policy to a run.</summary>
    /// <param name="outcome">How the attempt has ended, with the run as it is stored.</param>
    /// <param name="job">The job, whose next run replaces any later retry; null for other runs.</param>
    /// <param name="policy">The attempts and the backoff.</param>
    /// <param name="now">The current time.</param>
    internal static JobRun End(AttemptOutcome outcome, JobRecord? job, AttemptPolicy policy, DateTimeOffset now)
    {
        JobRun run = outcome.Run;
        (PostAttemptAction step, TimeSpan delay) =
            (job is null ? policy : policy with { MaxAttempts = job.MaxAttempts })
                .Decide(outcome.End, run.Id, run.Failures, run.Starts - run.Failures);
        bool isAnswered = outcome.End != AttemptOutcomeKind.Unknown;
        JobRun counted = run with
        {
            Failures = run.Failures + (isAnswered ? 1 : 0),
            Error = outcome.Error,
            StackTrace = outcome.StackTrace,
            TraceParent = run.TraceParent ?? outcome.TraceParent,
        };
        return step switch
        {
            PostAttemptAction.Done => Succeed(run, now, outcome.Result),
            _ when run.IsStopping => Stop(run, now),

            // A run that waits for another release must not keep its job from starting the next run.
            PostAttemptAction.GiveBack when !(outcome.IsUnreadable && now + outcome.Delay >= job?.NextRun) => run with
            {
                State = JobRunState.Waiting,
                Error = outcome.IsUnreadable ? outcome.Error : run.Error,
                Starts = run.Starts - 1,
                StartAt = delay == TimeSpan.Zero ? run.StartAt : now + (outcome.Delay ?? delay),
            },
            PostAttemptAction.Retry when !(isAnswered && now + delay >= job?.NextRun) =>
                counted.WithResult(outcome.Result) with { State = JobRunState.Waiting, StartAt = now + delay },
            _ => counted.WithResult(outcome.Result) with
            {
                State = JobRunState.Failed,
                EndedAt = now,
                Cause = new(outcome.ReturnedError, outcome.IsUnreadable),
            },
        };
    }

    /// <summary>Completes a run. StartAt orders the history, so it changes, or a long run would go first.</summary>
    internal static JobRun Succeed(JobRun run, DateTimeOffset now, string? result = null) => run.WithResult(result) with
    {
        State = JobRunState.Succeeded,
        HasOwnId = run.HasOwnId || result is not null,
        StartAt = now,
        EndedAt = now,
        Error = null,
        StackTrace = null,
    };

    /// <summary>Cancels a run, with a <see cref="RunStopped{TCommand}"/>.</summary>
    internal static JobRun Stop(JobRun run, DateTimeOffset now) => Cancel(run, now) with { NeedsStopEvent = true };

    /// <summary>Ends a stopped run. Its start time becomes the end time, which orders the history.</summary>
    internal static JobRun Cancel(JobRun run, DateTimeOffset now) =>
        run with { State = JobRunState.Cancelled, StartAt = now, EndedAt = now, IsBlocked = false };

    /// <summary>Ends the attempt of a process that is gone. The retry has no backoff.</summary>
    /// <returns>The run, which has ended, or waits for an attempt with the same id.</returns>
    internal static JobRun Repeat(JobRun run, string reason, DateTimeOffset now)
    {
        JobRun next = End(new(run, AttemptOutcomeKind.Unknown, reason), job: null, AttemptPolicy.Of([]), now);

        // The run keeps its position in its queue.
        return next.State == JobRunState.Waiting ? next with { StartAt = run.StartAt } : next;
    }

    private static JobChanges PlanNextMissed(JobRecord job, JobTiming timing, DateTimeOffset now)
    {
        DateTimeOffset due = job.NextRun!.Value;
        DateTimeOffset oldest = timing.Newest(now, due);
        for (int count = 1; count < MaxMissedRuns && oldest > due; count++)
            oldest = timing.Newest(oldest - TimeSpan.FromTicks(1), due);

        List<JobRun> runs = [];
        if (oldest > due)
            runs.Add(Ended(job, due, now, JobRunState.Missed, $"Only the last {MaxMissedRuns} runs are caught up."));
        runs.Add(Create(job, oldest));
        return Advance(job, timing.Next(oldest, oldest), runs);
    }

    private static JobChanges Advance(JobRecord job, DateTimeOffset? next, List<JobRun> runs) => new()
    {
        Jobs = [job with { NextRun = next, LastRunId = runs[^1].Id }],
        Runs = runs,
    };

    internal static JobRun Create(JobRecord job, DateTimeOffset due)
    {
        (string command, Tenant? tenant) = TenantJobs.ReadContent(job.Content);
        JobRun run = new()
        {
            Id = RunIds.Of(job.Name, due),
            Job = job.Name,
            Message = job.Message,
            Content = command,
            DueAt = due,
            StartAt = due,
        };
        return tenant is null ? run : run.WithHeader(tenant.Header, tenant.Id);
    }

    private static JobRun Ended(
        JobRecord job, DateTimeOffset due, DateTimeOffset now, JobRunState state, string reason) =>
        Create(job, due) with { State = state, EndedAt = now, Error = reason };
}
