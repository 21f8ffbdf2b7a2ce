namespace Catga.Jobs.Tests;

/// <summary>Tests the contract of every job store. Each store has a class that derives from this one.</summary>
public abstract class JobStoreContractTests
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 24, 12, 0, 0, TimeSpan.Zero);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private protected abstract IRunStore Store { get; }

    /// <summary>Whether the store keeps the commit index, which only the replicated store needs.</summary>
    private protected virtual bool KeepsCommitIndex => true;

    [Fact]
    public async Task A_job_is_read_as_it_was_saved()
    {
        JobRecord job = CreateJob("täglich 💡", Noon) with
        {
            Schedule = "0 3 * * *",
            TimeZone = "Europe/Berlin",
            IsCreatedAtRunTime = true,
            LastRunId = Guid.NewGuid(),
            CatchUpWithin = TimeSpan.FromMinutes(90),
            RunsAllMissed = true,
            MaxAttempts = 7,
        };

        Assert.True(await Save(job));

        Assert.Equal(job with { Version = 1 }, Assert.Single(await Store.FindJobsAsync([job.Name], TestToken)));
    }

    [Fact]
    public async Task A_run_is_read_as_it_was_saved()
    {
        JobRun run = CreateRun("nightly", Noon) with
        {
            State = JobRunState.Failed,
            Starts = 4,
            Failures = 3,
            CommitIndex = KeepsCommitIndex ? 1_766_000_000_000 : 0,
            Node = "node1:5001",
            BeganAt = Noon.AddSeconds(1),
            EndedAt = Noon.AddSeconds(2),
            Error = "The printer's \"tray\" is empty.",
        };

        Assert.True(await Save(run));

        Assert.Equal(run with { Version = 1 }, Assert.Single(await Store.FindRunsAsync([run.Id], TestToken)));
    }

    [Fact]
    public async Task A_change_that_is_based_on_an_older_version_changes_nothing()
    {
        JobRecord job = CreateJob("nightly", Noon);
        JobRun run = CreateRun("nightly", Noon);
        await Save(job);
        Assert.True(await Save(job with { Version = 1, IsPaused = true }));

        bool isSaved = await Store.SaveAsync(
            new() { Jobs = [job with { Version = 1 }], Runs = [run] }, TestToken);

        Assert.False(isSaved);
        Assert.True(Assert.Single(await Store.FindJobsAsync(["nightly"], TestToken)).IsPaused);
        Assert.Empty(await Store.FindRunsAsync([run.Id], TestToken));
    }

    [Fact]
    public async Task A_record_cannot_be_added_twice_or_changed_after_its_removal()
    {
        JobRun run = CreateRun("nightly", Noon);
        await Save(run);

        Assert.False(await Save(run));
        Assert.True(await Store.SaveAsync(new() { RemovedRuns = [run with { Version = 1 }] }, TestToken));
        Assert.False(await Save(run with { Version = 1 }));
        Assert.False(await Store.SaveAsync(new() { RemovedRuns = [run with { Version = 1 }] }, TestToken));
    }

    [Fact]
    public async Task The_jobs_that_are_due_first_are_found_first()
    {
        await Save(
            CreateJob("later", Noon.AddHours(1)), CreateJob("paused", null), CreateJob("first", Noon.AddHours(-1)),
            CreateJob("second", Noon));

        IReadOnlyList<JobRecord> next = await Store.FindNextJobsAsync(2, TestToken);

        Assert.Equal(["first", "second"], next.Select(job => job.Name));
    }

    [Fact]
    public async Task The_order_of_due_jobs_changes_when_the_next_run_of_a_job_changes()
    {
        await Save(CreateJob("a", Noon), CreateJob("b", Noon.AddHours(1)));
        JobRecord a = Assert.Single(await Store.FindJobsAsync(["a"], TestToken));

        await Save(a with { NextRun = Noon.AddHours(2) });

        Assert.Equal(["b", "a"], (await Store.FindNextJobsAsync(10, TestToken)).Select(job => job.Name));
    }

    [Fact]
    public async Task Jobs_are_read_in_pages_in_the_order_of_their_names()
    {
        await Save(CreateJob("c", Noon), CreateJob("a", Noon), CreateJob("b", null));

        Assert.Equal(["a", "b"], (await Store.ReadJobsAsync(null, 2, TestToken)).Select(job => job.Name));
        Assert.Equal(["c"], (await Store.ReadJobsAsync("b", 2, TestToken)).Select(job => job.Name));
    }

    [Fact]
    public async Task Runs_are_found_by_their_state_in_the_order_of_their_time()
    {
        JobRun late = CreateRun("a", Noon.AddHours(1));
        JobRun early = CreateRun("b", Noon);
        JobRun ended = CreateRun("c", Noon) with { State = JobRunState.Succeeded };
        await Save(late, early, ended);

        IReadOnlyList<JobRun> waiting = await Store.FindRunsAsync(JobRunState.Waiting, 10, TestToken);

        Assert.Equal([early.Id, late.Id], waiting.Select(run => run.Id));
        Assert.Equal(early.Id, Assert.Single(await Store.FindRunsAsync(JobRunState.Waiting, 1, TestToken)).Id);
    }

    [Fact]
    public async Task The_history_of_a_job_begins_with_its_newest_run()
    {
        JobRun[] runs = [.. Enumerable.Range(0, 3).Select(hour => CreateRun("nightly", Noon.AddHours(hour)))];
        await Save([.. runs, CreateRun("nightly2", Noon), CreateRun("", Noon)]);

        IReadOnlyList<JobRun> newest = await Store.ReadHistoryAsync("nightly", 2, cancellationToken: TestToken);
        IReadOnlyList<JobRun> older = await Store.ReadHistoryAsync("nightly", 10, until: runs[1].DueAt, TestToken);

        Assert.Equal([runs[2].Id, runs[1].Id], newest.Select(run => run.Id));
        Assert.Equal([runs[1].Id, runs[0].Id], older.Select(run => run.Id));
        Assert.Empty(await Store.ReadHistoryAsync("night", 10, cancellationToken: TestToken));
    }

    [Fact]
    public async Task Removed_jobs_and_runs_are_found_nowhere()
    {
        JobRecord job = CreateJob("nightly", Noon);
        JobRun run = CreateRun("nightly", Noon);
        await Store.SaveAsync(new() { Jobs = [job], Runs = [run] }, TestToken);

        Assert.True(await Store.SaveAsync(
            new() { RemovedJobs = [job with { Version = 1 }], RemovedRuns = [run with { Version = 1 }] }, TestToken));

        Assert.Empty(await Store.FindNextJobsAsync(10, TestToken));
        Assert.Empty(await Store.ReadJobsAsync(null, 10, TestToken));
        Assert.Empty(await Store.FindRunsAsync(JobRunState.Waiting, 10, TestToken));
        Assert.Empty(await Store.ReadHistoryAsync("nightly", 10, cancellationToken: TestToken));
    }

    [Fact]
    public async Task Names_that_differ_only_in_case_belong_to_different_jobs()
    {
        Assert.True(await Save(CreateJob("report", Noon), CreateJob("Report", Noon)));
        Assert.True(await Save(CreateRun("report", Noon), CreateRun("Report", Noon)));

        Assert.Equal("Report", Assert.Single(await Store.FindJobsAsync(["Report"], TestToken)).Name);
        Assert.Equal("Report", Assert.Single(await Store.ReadHistoryAsync("Report", 10, cancellationToken: TestToken)).Job);
    }

    [Fact]
    public async Task Only_one_of_many_callers_can_change_a_record()
    {
        JobRun run = CreateRun("nightly", Noon);
        await Save(run);

        bool[] results = await Task.WhenAll(Enumerable.Range(0, 8).Select(number =>
            Store.SaveAsync(new() { Runs = [run with { Version = 1, Node = $"node{number}" }] }, TestToken).AsTask()));

        Assert.Single(results, isSaved => isSaved);
    }

    private static JobRecord CreateJob(string name, DateTimeOffset? next) => new()
    {
        Name = name,
        Message = "shop.close_day",
        Content = "{}",
        Schedule = "01:00:00",
        NextRun = next,
    };

    private protected static JobRun CreateRun(string job, DateTimeOffset due) => new()
    {
        Id = Guid.NewGuid(),
        Job = job,
        Queue = BackgroundAttribute.DefaultQueue,
        Message = "shop.close_day",
        Content = """{"shop":"Café 💡"}""",
        DueAt = due,
        StartAt = due,
    };

    private async Task<bool> Save(params JobRecord[] jobs) =>
        await Store.SaveAsync(new() { Jobs = jobs }, TestToken);

    private async Task<bool> Save(params JobRun[] runs) => await Store.SaveAsync(new() { Runs = runs }, TestToken);
}
