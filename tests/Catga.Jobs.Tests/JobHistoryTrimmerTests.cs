using Catga.Jobs.Execution;
using Catga.Jobs.Stores;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Tests;

public sealed class JobHistoryTrimmerTests
{
    private static readonly DateTimeOffset Noon = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly InMemoryJobStore _store = new();
    private readonly JobOptions _options = new() { KeptRuns = 1};

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_history_keeps_only_the_newest_finished_runs_regardless_of_how_many_runs_are_waiting()
    {
        const string job = "nightly";
        JobRun[] ended = [.. Enumerable.Range(-4, 4).Select(hour => Create(job, hour, JobRunState.Succeeded))];
        JobRun[] waiting = [.. Enumerable.Range(1, 20).Select(hour => Create(job, hour, JobRunState.Waiting))];
        Assert.True(await _store.SaveAsync(new() { Runs = [.. ended, .. waiting] }, TestToken));

        JobHistoryTrimmer history = new(_store, Options.Create(_options));
        history.RecordGrowth(ended[^1]);
        await history.TrimGrownAsync(Noon, TestToken);

        Assert.Equal(
            [ended[^1].Id, .. waiting.Select(run => run.Id)],
            (await _store.ReadHistoryAsync(job, 100, cancellationToken: TestToken)).Select(run => run.Id).Reverse());
    }

    private static JobRun Create(string job, int hour, JobRunState state) => new()
    {
        Id = Guid.NewGuid(),
        Queue = BackgroundAttribute.DefaultQueue,
        Job = job,
        Message = "shop.remind",
        Content = "{}",
        DueAt = Noon.AddHours(hour),
        StartAt = Noon.AddHours(hour),
        State = state,
        EndedAt = state == JobRunState.Succeeded ? Noon.AddHours(hour) : null,
    };
}
