using System.Collections.Concurrent;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Running;

/// <summary>Removes old runs. Failed ones stay until somebody decides about them.</summary>
internal sealed class JobHistory(IRunStore store, IOptions<JobOptions> options)
{
    /// <summary>A job that fails every second would otherwise fill the store.</summary>
    internal const int MostFailuresOfJob = 1_000;

    private const int MostRemovedAtOnce = 200;

    private readonly ConcurrentDictionary<(string Job, string Queue), int> _grown = new();

    /// <summary>Takes note that a history grows. The first note of a process counts as many.</summary>
    internal void Note(JobRun run) => _grown.AddOrUpdate(
        run.Job.Length > 0 ? (run.Job, "") : ("", run.Queue ?? ""), int.MaxValue / 2, static (_, count) => count + 1);

    /// <summary>Trims the histories that have grown by about a half.</summary>
    internal async Task TrimGrownAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (((string job, string queue), int count) in _grown)
        {
            if (count <= (job.Length > 0 ? options.Value.KeptRuns : options.Value.KeptDelayedCommands) / 2)
                continue;

            _grown[(job, queue)] = 0;
            if (job.Length > 0)
                await TrimJobAsync(job, now, cancellationToken).ConfigureAwait(false);
            else
                await TrimQueueAsync(queue, now, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Trims the commands of a queue, or the delayed commands of the scheduler if the name is empty.</summary>
    internal async Task TrimQueueAsync(string queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        int kept = options.Value.KeptDelayedCommands;
        if (queue.Length > 0)
        {
            RunLine forgotten = new(queue, RunStage.Remembered, int.MaxValue) { Until = now - options.Value.IdWindow };
            await store.Queues.RemoveAsync(forgotten, kept: 0, cancellationToken).ConfigureAwait(false);
            await store.Queues.RemoveAsync(new(queue, RunStage.History, int.MaxValue), kept, cancellationToken)
                .ConfigureAwait(false);
            return;
        }

        foreach (JobRunState state in (JobRunState[])[JobRunState.Succeeded, JobRunState.Cancelled])
        {
            RunSearch search =
                new() { State = state, Queue = "", IsOfJob = false, Skip = kept, Max = int.Max(kept, 1_000) };
            for (int count = search.Max; count == search.Max;)
            {
                IReadOnlyList<JobRun> old = await store.SearchAsync(search, cancellationToken).ConfigureAwait(false);
                count = await RemoveAsync(old, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task TrimJobAsync(string job, DateTimeOffset now, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> runs =
            await store.ReadHistoryAsync(job, int.MaxValue, until: now, cancellationToken).ConfigureAwait(false);
        ILookup<bool, JobRun> ended =
            runs.Where(run => run.EndedAt is not null && !run.HoldsKey)
                .ToLookup(run => run.State == JobRunState.Failed);
        await RemoveAsync(
            [.. ended[false].Skip(options.Value.KeptRuns), .. ended[true].Skip(MostFailuresOfJob)], cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<int> RemoveAsync(IReadOnlyList<JobRun> runs, CancellationToken cancellationToken)
    {
        int removed = 0;
        foreach (JobRun[] some in runs.Chunk(MostRemovedAtOnce))
        {
            if (await store.SaveAsync(new() { RemovedRuns = some }, cancellationToken).ConfigureAwait(false))
                removed += some.Length;
        }

        return removed;
    }
}
