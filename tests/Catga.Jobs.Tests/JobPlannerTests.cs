using Catga.Background;
using Catga.Jobs.Planning;
using Catga.Redelivery;

namespace Catga.Jobs.Tests;

public sealed class JobPlannerTests
{
    private static readonly DateTimeOffset Three = new(2026, 12, 24, 3, 0, 0, TimeSpan.Zero);

    private static readonly JobRecord Nightly = new()
    {
        Name = "nightly",
        Message = "shop.close_day",
        Content = "{}",
        Schedule = "0 3 * * *",
        NextRun = Three,
        Version = 4,
    };

    [Fact]
    public void A_run_that_has_failed_very_often_is_planned_like_any_other()
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch;
        JobRun run = new()
        {
            Id = Guid.NewGuid(), Job = "", Message = "close", Content = "{}", DueAt = now, StartAt = now, Failures = 40,
        };

        JobRun failed = Fail(run, "No.", job: null, now);

        Assert.Equal((JobRunState.Failed, 41), (failed.State, failed.Failures));
    }

    [Fact]
    public void A_job_that_is_due_runs_and_moves_to_its_next_time()
    {
        JobChanges changes = Plan(Nightly, Three.AddSeconds(1))!;

        JobRun run = Assert.Single(changes.Runs);
        Assert.Equal((JobRunState.Waiting, Three), (run.State, run.DueAt));
        JobRecord job = Assert.Single(changes.Jobs);
        Assert.Equal((Three.AddDays(1), run.Id, 4L), (job.NextRun, job.LastRunId, job.Version));
    }

    [Fact]
    public void Every_node_gives_a_run_the_same_id()
    {
        JobRun first = Assert.Single(Plan(Nightly, Three)!.Runs);
        JobRun second = Assert.Single(Plan(Nightly, Three.AddMinutes(20))!.Runs);

        Assert.Equal(first.Id, second.Id);
        Assert.NotEqual(first.Id, Assert.Single(Plan(Nightly with { Name = "nightly2" }, Three)!.Runs).Id);
    }

    [Fact]
    public void After_long_downtime_only_the_newest_missed_run_is_executed()
    {
        JobChanges changes = Plan(Nightly, Three.AddDays(3).AddMinutes(59))!;

        Assert.Equal(
            [(Three, JobRunState.Missed), (Three.AddDays(3), JobRunState.Waiting)],
            changes.Runs.Select(run => (run.DueAt, run.State)));
        Assert.Equal(Three.AddDays(4), changes.Jobs[0].NextRun);
    }

    [Fact]
    public void A_missed_nightly_run_is_not_started_nine_hours_late()
    {
        JobChanges changes = Plan(Nightly, Three.AddHours(9))!;

        Assert.Equal(JobRunState.Missed, Assert.Single(changes.Runs).State);
        Assert.Equal(Three.AddDays(1), changes.Jobs[0].NextRun);
    }

    [Fact]
    public void A_run_is_skipped_while_the_previous_one_runs()
    {
        JobChanges changes = Plan(Nightly, Three, isBusy: true)!;

        Assert.Equal(JobRunState.Skipped, Assert.Single(changes.Runs).State);
    }

    [Fact]
    public void A_job_with_RunsAllMissed_catches_up_on_the_last_100_runs_sequentially()
    {
        JobRecord job = Nightly with { RunsAllMissed = true };
        DateTimeOffset now = Three.AddDays(150).AddHours(1);

        Assert.Null(Plan(job, now, isBusy: true));
        JobChanges first = Plan(job, now)!;
        Assert.Equal(
            [(Three, JobRunState.Missed), (Three.AddDays(51), JobRunState.Waiting)],
            first.Runs.Select(run => (run.DueAt, run.State)));

        int count = 1;
        for (job = first.Jobs[0]; job.NextRun <= now; job = Plan(job, now)!.Jobs[0])
            count++;
        Assert.Equal(100, count);
    }

    [Fact]
    public void An_interval_job_stays_aligned_with_its_schedule_after_downtime()
    {
        JobRecord job = Nightly with { Schedule = "00:00:30" };

        JobChanges changes = Plan(job, Three.AddSeconds(100))!;

        Assert.Equal(Three.AddSeconds(90), changes.Runs[^1].DueAt);
        Assert.Equal(Three.AddSeconds(120), changes.Jobs[0].NextRun);
    }

    [Fact]
    public void A_clock_that_goes_back_does_not_repeat_a_run()
    {
        JobRecord after = Plan(Nightly, Three)!.Jobs[0];

        Assert.Equal(Three.AddDays(1), after.NextRun);
        Assert.Equal(Three.AddDays(2), Plan(after with { NextRun = Three.AddDays(1) }, Three.AddDays(1))!.Jobs[0].NextRun);
    }

    [Fact]
    public void A_failed_run_is_retried_with_backoff_until_the_next_run_is_due()
    {
        JobRun run = Plan(Nightly, Three)!.Runs[0] with { State = JobRunState.Running, Starts = 1 };

        JobRun second = Fail(run, "no", Nightly with { NextRun = Three.AddDays(1) }, Three);
        JobRun third = Fail(second, "no", Nightly with { NextRun = Three.AddDays(1) }, Three);
        JobRun last = Fail(third, "no", Nightly with { NextRun = Three.AddDays(1) }, Three);

        Assert.Equal(
            [(JobRunState.Waiting, Three.AddSeconds(10)), (JobRunState.Waiting, Three.AddSeconds(60))],
            new[] { second, third }.Select(attempt => (attempt.State, attempt.StartAt)));
        Assert.Equal((JobRunState.Failed, "no"), (last.State, last.Error));
        Assert.Equal(
            JobRunState.Failed, Fail(run, "no", Nightly with { NextRun = Three.AddSeconds(9) }, Three).State);
    }

    [Fact]
    public void Only_a_new_attempt_after_a_failure_gets_another_command_id()
    {
        JobRun run = Plan(Nightly, Three)!.Runs[0] with { State = JobRunState.Running, Starts = 1 };

        Assert.Equal(IdOf(run), IdOf(JobPlanner.Repeat(run, "crash", Three)));
        Assert.NotEqual(IdOf(run), IdOf(Fail(run, "no", null, Three)));

        static Guid IdOf(JobRun run) => RedeliveryPolicy.Queue.IdOf(run.Id, run.Failures, hasTransaction: true);
    }

    [Fact]
    public void A_run_whose_node_crashed_before_its_due_time_restarts_at_its_due_time()
    {
        JobRun run = Plan(Nightly, Three)!.Runs[0] with { State = JobRunState.Running, Starts = 1 };

        Assert.Equal(Three, JobPlanner.Repeat(run, "crash", Three.AddMilliseconds(-100)).StartAt);
    }

    [Theory]
    [InlineData("0 0 30 2 *", "UTC", "never matches a date")]
    [InlineData("every night", "UTC", "neither a cron expression")]
    [InlineData("00:00:00.5", "UTC", "too short")]
    [InlineData("60", "UTC", "neither a cron expression")]
    [InlineData("0 3 * * *", "Berlin", "The time zone \"Berlin\" was not found")]
    public void An_invalid_schedule_is_rejected_with_an_explanation(string schedule, string zone, string expected)
    {
        Assert.False(JobTiming.TryRead(schedule, zone, Three, out _, out string? mistake));
        Assert.Contains(expected, mistake, StringComparison.Ordinal);
    }

    private static JobChanges? Plan(JobRecord job, DateTimeOffset now, bool isBusy = false)
    {
        Assert.True(JobTiming.TryRead(job.Schedule, job.TimeZone, now, out JobTiming? timing, out _));
        return JobPlanner.Plan(job, timing, now, isBusy);
    }

    private static JobRun Fail(JobRun run, string error, JobRecord? job, DateTimeOffset now) =>
        JobPlanner.End(new(run, AttemptOutcomeKind.Failed, error), job, AttemptPolicy.Of([TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1)]), now);
}
