using System.Diagnostics;
using Catga.Jobs;
using Catga.Testing.Clusters;

namespace Catga.Testing;

/// <summary>Lets a test wait for the work that an application does in the background.</summary>
public static class BackgroundWork
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Waits until no run is due or running, including those that the runs enqueue themselves. It skips no time, so
    /// runs for a later time, and pauses between attempts, stay as they are.
    /// </summary>
    /// <param name="services">
    /// The services of a started application, or of a node of a <see cref="TestCluster"/>.
    /// </param>
    /// <param name="timeout">How long to wait, on a real clock. Default: 30 seconds.</param>
    /// <returns>
    /// The runs that have failed, or wait for another attempt. The list is empty if all have succeeded.
    /// </returns>
    /// <exception cref="TimeoutException">Some runs did not end.</exception>
    public static async Task<IReadOnlyList<JobRun>> RunUntilIdleAsync(
        this IServiceProvider services, TimeSpan? timeout = null)
    {
        IJobScheduler jobs = services.GetService<IJobScheduler>()
            ?? throw new InvalidOperationException("The application has no jobs. Call AddJobs().");
        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer steps = new(RunningClock.Step);

        // The queues and the scheduler are counted one after the other, and a run of one can add a run to the other.
        for (int idle = 0; idle < 2;)
        {
            QueueStatus[] busy =
                [.. (await jobs.ReadQueuesAsync().ConfigureAwait(false)).GetValueOrThrow().Where(IsBusy)];
            idle = busy.Length == 0 ? idle + 1 : 0;
            if (busy.Length > 0 && Stopwatch.GetElapsedTime(start) > (timeout ?? DefaultTimeout))
                throw new TimeoutException($"Some runs did not end. Was the host started? {string.Join(' ', busy)}");
            await steps.WaitForNextTickAsync().ConfigureAwait(false);
        }

        return
        [
            .. await FindAsync(new() { State = JobRunState.Failed }).ConfigureAwait(false),
            .. await FindAsync(new() { State = JobRunState.Waiting, IsRetried = true }).ConfigureAwait(false),
        ];

        async Task<IReadOnlyList<JobRun>> FindAsync(RunSearch search) =>
            (await jobs.FindRunsAsync(search with { Max = int.MaxValue }).ConfigureAwait(false)).GetValueOrThrow();
    }

    // Unless a run keeps its key during a pause, a blocked one is about to get it.
    private static bool IsBusy(QueueStatus queue) =>
        queue.Due + queue.Running > 0 || queue is { Blocked: > 0, Retried: 0 };
}
