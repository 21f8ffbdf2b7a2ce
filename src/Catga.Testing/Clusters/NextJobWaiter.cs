using System.Diagnostics;
using Catga.Jobs;

namespace Catga.Testing.Clusters;

/// <summary>Skips to the next run of a job.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="name">The name of the job; null for the job whose run is due first.</param>
/// <param name="timeout">How long to wait, on a real clock.</param>
internal sealed class NextJobWaiter(TestCluster cluster, string? name, TimeSpan timeout)
{
    private readonly long _start = Stopwatch.GetTimestamp();

    private IRunStore Store => cluster.Leader.Services.GetService<IRunStore>()
        ?? throw new InvalidOperationException("The application has no jobs. Call AddJobs().");

    /// <summary>Advances the clock until the run is due, and waits until it has ended.</summary>
    public async Task<JobRun> RunAsync()
    {
        // A new leader stores its jobs before it runs them.
        JobRecord job = await UntilAsync(FindAsync, $"There is no next run of {name ?? "any job"}.")
            .ConfigureAwait(false);
        DateTimeOffset due = job.NextRun!.Value;
        TimeSpan remaining = due - cluster.Clock.GetUtcNow();
        if (remaining > TimeSpan.Zero)
            cluster.Clock.Advance(remaining);
        return await UntilAsync(() => FindEndAsync(job.Name, due), $"The run of {job.Name} at {due:u} has not ended.")
            .ConfigureAwait(false);
    }

    private async Task<JobRecord?> FindAsync()
    {
        IReadOnlyList<JobRecord> found = name is null
            ? await Store.FindNextJobsAsync(1).ConfigureAwait(false)
            : await Store.FindJobsAsync([name]).ConfigureAwait(false);
        return found.FirstOrDefault(job => job.NextRun is not null);
    }

    private async Task<JobRun?> FindEndAsync(string job, DateTimeOffset due)
    {
        IReadOnlyList<JobRun> newest = await Store.ReadHistoryAsync(job, 1).ConfigureAwait(false);
        return newest.FirstOrDefault(run => run.DueAt >= due && run.EndedAt is not null);
    }

    private async Task<T> UntilAsync<T>(Func<Task<T?>> find, string problem)
        where T : class
    {
        using PeriodicTimer steps = new(RunningClock.Step);
        while (true)
        {
            if (await find().ConfigureAwait(false) is { } found)
                return found;
            if (Stopwatch.GetElapsedTime(_start) > timeout)
                throw new TimeoutException(problem);
            await steps.WaitForNextTickAsync().ConfigureAwait(false);
        }
    }
}
