using System.Text.Json;

namespace Catga.Jobs.Tests.Migration;

/// <summary>Stores runs without a queue, in the format of the releases that had them.</summary>
internal static class UnqueuedRuns
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal static JobRun Create(ICommand command, DateTimeOffset due) => new()
    {
        Id = Guid.NewGuid(),
        Job = "",
        Message = command.GetType().FullName!,
        Content = JsonSerializer.Serialize(command, command.GetType(), JsonSerializerOptions.Web),
        DueAt = due,
        StartAt = due,
    };

    internal static JobRun Begin(this JobRun run) =>
        run with { State = JobRunState.Running, Starts = 1, Node = "old", BeganAt = run.DueAt };

    internal static JobRun End(this JobRun run, JobRunState state, string? error = null) =>
        run.Begin() with { State = state, EndedAt = run.DueAt, Error = error, Failures = error is null ? 0 : 1 };

    internal static async Task StoreAsync(IServiceProvider services, IEnumerable<JobRun> runs, int perChange = 200)
    {
        // The ordered store accepts the ID of a queued run only in a change that also removes a run with that ID.
        IRunStore store = services.GetRequiredService<IRunStore>();
        foreach (JobRun[] some in runs.Chunk(perChange))
            Assert.True(await store.SaveAsync(new() { Runs = some, RemovedRuns = store is Entries.OrderedJobStore ? some : [] }, TestToken));
    }

    internal static async Task<bool> ExistAsync(IServiceProvider services) =>
        await services.GetRequiredService<IRunStore>().FindUnqueuedRunsAsync(includesRunning: true, 1, TestToken) is [_];

    /// <summary>Counts the queued runs that wait.</summary>
    internal static async Task<long> CountMovedAsync(IServiceProvider services) =>
        (await services.GetRequiredService<IRunStore>().CountAsync(TimeProvider.System.GetUtcNow(), TestToken))
        .Where(count => count.State == JobRunState.Waiting).Sum(count => count.Count);
}
