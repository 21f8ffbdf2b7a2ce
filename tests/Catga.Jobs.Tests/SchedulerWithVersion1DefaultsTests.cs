namespace Catga.Jobs.Tests;

/// <summary>Adds tests for runs without a queue.</summary>
public sealed class SchedulerWithVersion1DefaultsTests() : SchedulerContractTests(defaults: 1)
{
    [Fact]
    public async Task A_run_that_fails_is_attempted_three_times_and_can_be_repeated()
    {
        await Start();
        Guid id = (await Jobs.SendAtAsync(new Print("invoice"), Clock.GetUtcNow(), cancellationToken: TestToken)).Value;

        for (int attempt = 1; attempt <= 3; attempt++)
        {
            await Until(() => CallLog.Count("print invoice") == attempt);
            await Until(async () => (await History("")).Single().Failures == attempt);
            Advance(TimeSpan.FromMinutes(1));
        }

        JobRun failed = Assert.Single((await Jobs.ReadFailedRunsAsync(cancellationToken: TestToken)).Value);
        Assert.Contains("The tray is empty.", failed.Error, StringComparison.Ordinal);

        CallLog.HasPaper = true;
        Assert.True((await Jobs.RetryRunAsync(id, TestToken)).IsSuccess);
        await Until(async () => (await History("")).Single().State == JobRunState.Succeeded);
    }

    [Fact]
    public async Task A_run_is_marked_as_running_shortly_before_it_is_due_but_starts_on_time()
    {
        await Start();
        DateTimeOffset due = Clock.GetUtcNow().AddSeconds(10);
        _ = await Jobs.SendAtAsync(new Remind("Grace"), due, cancellationToken: TestToken);
        Advance(TimeSpan.FromSeconds(9.9));
        await Until(async () => (await History("")).Single().State == JobRunState.Running);
        _ = await Jobs.SendAtAsync(new Remind("Alan"), Clock.GetUtcNow(), cancellationToken: TestToken);
        await Until(() => CallLog.Count("remind Alan") == 1);
        Assert.Equal(0, CallLog.Count("remind Grace"));
        await Until(() =>
        {
            Clock.Advance(TimeSpan.FromSeconds(0.1));
            return CallLog.Count("remind Grace") == 1;
        });
        Assert.Contains(await Ended("", 2), run => run.BeganAt == due);
    }

    [Fact]
    public async Task Missed_runs_execute_back_to_back()
    {
        JobSchedule schedule = JobSchedule.Every(TimeSpan.FromSeconds(1)) with { RunsAllMissed = true };
        await Start(services => services.AddSchedule(new Remind("Ada"), schedule, "second"));

        Advance(TimeSpan.FromSeconds(4));

        await Ended("second", 4);
    }

    [Fact]
    public async Task A_delayed_command_is_sent_at_its_time_and_only_once()
    {
        await Start();
        Guid id = (await Jobs.SendAtAsync(new Remind("Grace"), Clock.GetUtcNow().AddHours(1), cancellationToken: TestToken)).Value;
        Assert.Equal(id, (await Jobs.SendAtAsync(new Remind("Grace"), Clock.GetUtcNow(), id, TestToken)).Value);

        Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(0, CallLog.Count("remind Grace"));
        Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(JobRunState.Succeeded, Assert.Single(await Ended("", 1)).State);
        Assert.Equal(1, CallLog.Count("remind Grace"));
        Assert.Equal(CatgaErrorCodes.Conflict, (await Jobs.CancelAsync(id, TestToken)).Error?.Code);
    }
}
