using System.Collections.Concurrent;
using Catga.Jobs.Batches;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>Removes old runs. Failed runs stay until an operator retries or discards them.</summary>
internal sealed class JobHistoryTrimmer(IRunStore store, IOptions<JobOptions> options)
{
    /// <summary>A job that fails every second would otherwise fill the store.</summary>
    internal const int MaxFailuresOfJob = 1_000;

    private const int MaxRemovedAtOnce = 200;

    // Allows for the clocks of other replicas, and for a commit that is in flight during a sweep.
    private static readonly TimeSpan SweepTolerance = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxBatchWindow = TimeSpan.FromDays(36_500);

    private readonly ConcurrentDictionary<(string Job, string Queue), int> _grown = new();
    private readonly ConcurrentDictionary<string, bool> _endedJobs = new(StringComparer.Ordinal);
    private bool _isStoreFull;

    /// <summary>Records that a history has grown. The first call for it in a process triggers a trim.</summary>
    internal void RecordGrowth(JobRun run)
    {
        (string Job, string Queue) history = run.Job.Length > 0 ? (run.Job, "") : ("", run.Queue ?? "");
        _grown.AddOrUpdate(history, int.MaxValue / 2, static (_, count) => count + 1);
        if (run.Job.Length > 0)
            _endedJobs[run.Job] = true;
    }

    /// <summary>Requests a trim of the queues. In a full store, no history grows, so nothing else would.</summary>
    internal void RecordFullStore() => Volatile.Write(ref _isStoreFull, value: true);

    /// <summary>Returns whether the store was full since the last call.</summary>
    internal bool TakeFullStore() => Interlocked.Exchange(ref _isStoreFull, value: false);

    /// <summary>Removes the runs that have ended after their job was removed.</summary>
    internal async Task RemoveOrphansAsync(CancellationToken cancellationToken)
    {
        string[] names = [.. _endedJobs.Keys.Where(name => _endedJobs.TryRemove(name, out _))];
        IReadOnlyList<JobRecord> jobs =
            names.Length == 0 ? [] : await store.FindJobsAsync(names, cancellationToken).ConfigureAwait(false);
        foreach (string gone in names.Except(jobs.Select(job => job.Name), StringComparer.Ordinal))
        {
            _grown.TryRemove((gone, ""), out _);
            IReadOnlyList<JobRun> runs = await store
                .ReadHistoryAsync(gone, int.MaxValue, cancellationToken: cancellationToken).ConfigureAwait(false);
            await RemoveAsync([.. runs.Where(run => run.EndedAt is not null)], cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Trims the histories that have grown by about a half.</summary>
    internal async Task TrimGrownAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (((string job, string queue), int count) in _grown.ToArray().OrderBy(each => each.Key))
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

    /// <summary>Trims the commands of a queue.</summary>
    internal async Task TrimQueueAsync(string queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        DateTimeOffset until = await FindExpiryAsync(now, cancellationToken).ConfigureAwait(false);
        RunQuery forgotten = new(queue, RunStage.Remembered, int.MaxValue) { Until = until };

        // A batch is kept as long as a reply, and so are its stopped items, from which it can continue.
        TimeSpan replies = store.ReplyWindow < MaxBatchWindow ? store.ReplyWindow : MaxBatchWindow;
        if (replies > options.Value.IdWindow && now - replies < until)
        {
            await store.Queues.RemoveAsync(forgotten with { Until = now - replies }, kept: 0, cancellationToken)
                .ConfigureAwait(false);
            if (queue == BatchRuns.Queue)
                return;
            forgotten = forgotten with { KeepsStoppedItems = true };
        }

        await store.Queues.RemoveAsync(forgotten, kept: 0, cancellationToken).ConfigureAwait(false);
        await store.Queues.RemoveAsync(
            new(queue, RunStage.History, int.MaxValue), options.Value.KeptDelayedCommands, cancellationToken)
            .ConfigureAwait(false);
    }

    // An item is kept beyond the ID window until its batch has counted it.
    private async Task<DateTimeOffset> FindExpiryAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        DateTimeOffset expired = now - options.Value.IdWindow;
        RunQuery oldest = BatchRuns.Open with { Max = 1, Except = [BatchRuns.PageMessage] };
        return (await store.Queues.FindAsync(oldest, cancellationToken).ConfigureAwait(false)).Where(BatchRuns.IsBatch)
            .Select(batch => BatchRuns.SweptAt(batch) - SweepTolerance).Append(expired).Min();
    }

    private async Task TrimJobAsync(string job, DateTimeOffset now, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> runs =
            await store.ReadHistoryAsync(job, int.MaxValue, until: now, cancellationToken).ConfigureAwait(false);
        ILookup<bool, JobRun> ended =
            runs.Where(run => run.EndedAt is not null && !run.HoldsKey)
                .ToLookup(run => run.State == JobRunState.Failed);
        await RemoveAsync(
            [.. ended[false].Skip(options.Value.KeptRuns), .. ended[true].Skip(MaxFailuresOfJob)], cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task RemoveAsync(IReadOnlyList<JobRun> runs, CancellationToken cancellationToken)
    {
        foreach (JobRun[] some in runs.Chunk(MaxRemovedAtOnce))
            await store.SaveAsync(new() { RemovedRuns = some }, cancellationToken).ConfigureAwait(false);
    }
}
