using System.Runtime.CompilerServices;
using Catga.Jobs.Planning;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Tests;

/// <summary>Tests the scheduler of an application without a cluster. The tests advance the clock.</summary>
public sealed class SchedulerTests : IAsyncDisposable
{
    private IHost? _host;

    private FakeTimeProvider Clock { get; } = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private IJobScheduler Jobs => _host!.Services.GetRequiredService<IJobScheduler>();

    private HandlerCallRecorder CallLog => _host!.Services.GetRequiredService<HandlerCallRecorder>();

    public async ValueTask DisposeAsync()
    {
        if (_host is null)
            return;
        await _host.StopAsync(CancellationToken.None);
        _host.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_handler_with_a_schedule_runs_every_night()
    {
        await Start();
        Advance(TimeSpan.FromHours(16.5));

        for (int night = 1; night <= 3; night++)
        {
            Advance(night == 1 ? TimeSpan.FromHours(1) : TimeSpan.FromDays(1));
            await Ended("shop.close_day", night);
            Assert.Equal(night, CallLog.Count("close day"));
        }

        IReadOnlyList<JobRun> runs = await History("shop.close_day");
        Assert.All(runs, run => Assert.Equal((JobRunState.Succeeded, 2, 0), (run.State, run.DueAt.Hour, run.DueAt.Minute)));
    }

    [Fact]
    public async Task A_command_instance_can_be_scheduled_to_run_repeatedly()
    {
        await Start(services => services.AddSchedule(new Remind("Ada"), every: TimeSpan.FromSeconds(30)));

        Advance(TimeSpan.FromSeconds(30));
        await Ended("shop.remind", 1);
        Advance(TimeSpan.FromSeconds(30));
        await Ended("shop.remind", 2);
        Assert.Equal(2, CallLog.Count("remind Ada"));
    }

    [Fact]
    public async Task A_job_runs_every_second()
    {
        await Start(services => services.AddSchedule(new Remind("Ada"), every: TimeSpan.FromSeconds(1), "second"));

        for (int second = 1; second <= 3; second++)
        {
            Advance(TimeSpan.FromSeconds(1));
            await Ended("second", second);
            Assert.Equal(second, CallLog.Count("remind Ada"));
        }

        // Now only the clock wakes the scheduler.
        await Until(() =>
        {
            Clock.Advance(TimeSpan.FromSeconds(0.1));
            return CallLog.Count("remind Ada") >= 6;
        });
    }

    [Fact]
    public async Task The_newest_missed_run_takes_place_although_an_older_one_is_stored_already()
    {
        await Start(services => services.AddSchedule(new Remind("Ada"), every: TimeSpan.FromMinutes(10), "often"));
        JobRecord job = await Find("often");
        DateTimeOffset due = job.NextRun!.Value;
        JobRun stored = JobPlanner.Create(job, due) with { State = JobRunState.Succeeded, EndedAt = due };
        Assert.True(await _host!.Services.GetRequiredService<IRunStore>().SaveAsync(new() { Runs = [stored] }, TestToken));

        Clock.Advance(TimeSpan.FromMinutes(25), jumps: 1);
        Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(
            [(due.AddMinutes(10), JobRunState.Succeeded), (due, JobRunState.Succeeded)],
            (await Ended("often", 2)).Select(run => (run.DueAt, run.State)));
        Assert.Equal(1, CallLog.Count("remind Ada"));
    }

    [Fact]
    public async Task A_cancelled_command_is_never_sent()
    {
        await Start();
        Guid id = (await Jobs.SendAtAsync(new Remind("Grace"), Clock.GetUtcNow().AddHours(1), cancellationToken: TestToken)).Value;

        Assert.True((await Jobs.CancelAsync(id, TestToken)).IsSuccess);
        Assert.True((await Jobs.SendAtAsync(new Remind("Alan"), Clock.GetUtcNow().AddHours(2), cancellationToken: TestToken)).IsSuccess);
        Advance(TimeSpan.FromHours(2));
        await Until(() => CallLog.Count("remind Alan") == 1);

        Assert.Equal(0, CallLog.Count("remind Grace"));
        Assert.Equal(CatgaErrorCodes.NotFound, (await Jobs.CancelAsync(Guid.NewGuid(), TestToken)).Error?.Code);
    }

    [Fact]
    public async Task A_command_that_another_node_has_cancelled_is_not_sent()
    {
        await Start();
        DateTimeOffset due = Clock.GetUtcNow().AddSeconds(3);
        Guid id = (await Jobs.SendAtAsync(new Remind("Grace"), due, cancellationToken: TestToken)).Value;
        _ = await Jobs.SendAtAsync(new Remind("Alan"), due, cancellationToken: TestToken);

        // This node gets no signal, and has probably read the run already.
        IRunStore store = _host!.Services.GetRequiredService<IRunStore>();
        JobRun run = Assert.Single(await store.FindRunsAsync([id], TestToken));
        JobRun cancelled = run with { State = JobRunState.Cancelled, EndedAt = Clock.GetUtcNow() };
        Assert.True(await store.SaveAsync(new() { Runs = [cancelled] }, TestToken));
        await Until(() =>
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            return CallLog.Count("remind Alan") == 1;
        });

        Assert.Equal(0, CallLog.Count("remind Grace"));
    }

    [Fact]
    public async Task A_paused_job_does_not_run_until_it_is_resumed()
    {
        await Start(services => services.AddSchedule(new Remind("Ada"), every: TimeSpan.FromMinutes(1), "minute")
            .AddSchedule(new Remind("Alan"), every: TimeSpan.FromMinutes(1), "other"));
        Assert.True((await Jobs.PauseAsync("minute", TestToken)).IsSuccess);

        Advance(TimeSpan.FromMinutes(1));
        await Until(() => CallLog.Count("remind Alan") == 1);
        Assert.Equal(0, CallLog.Count("remind Ada"));

        Assert.True((await Jobs.RunNowAsync("minute", TestToken)).IsSuccess);
        await Until(() => CallLog.Count("remind Ada") == 1);
        await Ended("minute", 1);
        Assert.True((await Jobs.ResumeAsync("minute", TestToken)).IsSuccess);
        Advance(TimeSpan.FromMinutes(1));
        await Until(() => CallLog.Count("remind Ada") == 2);
    }

    [Fact]
    public async Task Users_can_create_change_and_remove_jobs_at_run_time()
    {
        await Start();
        Assert.True((await Save(new("0 12 * * *") { TimeZone = "America/New_York" })).IsSuccess);
        Assert.Equal(17, (await Find("report")).NextRun!.Value.Hour);

        Assert.True((await Save(JobSchedule.Every(TimeSpan.FromHours(1)))).IsSuccess);
        Assert.Equal(Clock.GetUtcNow().AddHours(1), (await Find("report")).NextRun);
        Assert.Equal(CatgaErrorCodes.Invalid, (await Save(new("0 0 31 2 *"))).Error?.Code);

        Assert.True((await Jobs.RemoveJobAsync("report", TestToken)).IsSuccess);
        Assert.Equal(CatgaErrorCodes.NotFound, (await Jobs.PauseAsync("report", TestToken)).Error?.Code);
        Assert.Equal(CatgaErrorCodes.Conflict, (await Jobs.RemoveJobAsync("shop.close_day", TestToken)).Error?.Code);

        ValueTask<CatgaResult<Unit>> Save(JobSchedule schedule) =>
            Jobs.SaveJobAsync("report", new Remind("Ada"), schedule, TestToken);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Resuming_a_job_whose_time_zone_is_missing_fails_and_changes_nothing(bool isPaused)
    {
        await Start();
        (await Jobs.SaveJobAsync("report", new Remind("Ada"), new("0 12 * * *"), TestToken)).GetValueOrThrow();
        if (isPaused)
            (await Jobs.PauseAsync("report", TestToken)).GetValueOrThrow();
        IRunStore store = _host!.Services.GetRequiredService<IRunStore>();
        JobRecord job = Assert.Single(await store.FindJobsAsync(["report"], TestToken)) with { TimeZone = "Europe/Atlantis" };
        Assert.True(await store.SaveAsync(new() { Jobs = [job] }, TestToken));

        CatgaError? error = (await Jobs.ResumeAsync("report", TestToken)).Error;

        Assert.Equal(CatgaErrorCodes.Invalid, error?.Code);
        Assert.Contains("Europe/Atlantis", error!.Message, StringComparison.Ordinal);
        Assert.Equal((isPaused, job.NextRun), ((await Find("report")).IsPaused, (await Find("report")).NextRun));
        Assert.True((await Jobs.PauseAsync("report", TestToken)).IsSuccess);
    }

    [Fact]
    public async Task A_time_zone_in_the_wrong_case_is_stored_with_the_name_that_a_new_process_finds()
    {
        await Start();

        foreach (string zone in (string[])["Asia/Tokyo", "asia/tokyo"])
            (await Jobs.SaveJobAsync("report", new Remind("Ada"), new("0 12 * * *") { TimeZone = zone }, TestToken)).GetValueOrThrow();

        IRunStore store = _host!.Services.GetRequiredService<IRunStore>();
        Assert.Equal("Asia/Tokyo", Assert.Single(await store.FindJobsAsync(["report"], TestToken)).TimeZone);
    }

    [Fact]
    public async Task A_misspelled_time_zone_is_rejected_without_advice_about_the_server()
    {
        await Start();

        CatgaResult<Unit> result =
            await Jobs.SaveJobAsync("report", new Remind("Ada"), new("0 12 * * *") { TimeZone = "Berlin" }, TestToken);

        Assert.EndsWith("Use an IANA name such as Europe/Berlin.", result.Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Runs_of_a_job_do_not_overlap()
    {
        await Start(services => services.AddSchedule(new Wait(), every: TimeSpan.FromMinutes(1), "slow"));
        Advance(TimeSpan.FromMinutes(1));
        await Until(() => CallLog.Count("wait") == 1);

        Advance(TimeSpan.FromMinutes(1));
        await Until(async () => (await History("slow")).Count == 2);

        Assert.Equal(
            [JobRunState.Skipped, JobRunState.Running], (await History("slow")).Select(run => run.State));
        CallLog.Release.SetResult();
    }

    [Theory]
    [InlineData("0 3 * *", 60, 3, "neither a cron expression")]
    [InlineData("0 3 * * *", 0, 3, "greater than zero")]
    [InlineData("0 3 * * *", 60, 0, "MaxAttempts must be at least 1")]
    public async Task An_invalid_schedule_stops_startup(
        string text, int catchUpMinutes, int maxAttempts, string expected)
    {
        JobSchedule schedule = new(text)
        {
            CatchUpWithin = TimeSpan.FromMinutes(catchUpMinutes),
            MaxAttempts = maxAttempts,
        };

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Start(services => services.AddSchedule(new Remind("Ada"), schedule)));

        Assert.Contains("The job \"shop.remind\" is invalid.", failure.Message, StringComparison.Ordinal);
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    private async Task Start(Action<IServiceCollection>? configure = null)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<TimeProvider>(Clock).AddSingleton<HandlerCallRecorder>().AddCallLogHandlers().AddJobs();
        configure?.Invoke(builder.Services);
        IHost host = builder.Build();
        await host.StartAsync(TestToken);
        _host = host;
        await Until(async () =>
            (await Jobs.ReadJobsAsync(cancellationToken: TestToken)).Value.Any(job => job.Name == "shop.close_day"));
    }

    private static Task Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Poll.UntilAsync(what, condition);

    private static Task Until(
        Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Poll.UntilAsync(what, condition, interval: Poll.ShortInterval);

    private void Advance(TimeSpan duration)
    {
        Clock.Advance(duration, jumps: 100);

        // The loop may just have calculated how long to wait.
        _host!.Services.GetRequiredService<JobSignals>().WakeAll();
    }

    private async Task<IReadOnlyList<JobRun>> Ended(string job, int count)
    {
        await Until(async () => (await History(job)).Count(run => run.EndedAt is not null) == count);
        return await History(job);
    }

    private async Task<IReadOnlyList<JobRun>> History(string job) =>
        (await Jobs.ReadRunsAsync(job, cancellationToken: TestToken)).Value;

    private async Task<JobRecord> Find(string name) =>
        (await Jobs.ReadJobsAsync(cancellationToken: TestToken)).Value.Single(job => job.Name == name);
}
