using Catga.Background;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;
using Catga.Telemetry;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Operating;

/// <summary>Reads the states of the items of open batches, and enqueues the final commands.</summary>
/// <remarks>
/// Every process that can use the store does this. The version of a batch's run decides between them. Without an open
/// batch, the watcher sends no query: a start wakes it, and so does <see cref="QueueMaintainer"/> if it counts one.
/// </remarks>
internal sealed class BatchWatcher(
    IRunStore store, StoreAccessRouter access, BatchUnpacker unpacker, BatchHandler batches, JobHistoryTrimmer history,
    ActiveRuns activeRuns, JobSignals signals, StalledWorkMonitor monitor, TimeProvider clock,
    WorkLogger<BatchWatcher> logger)
    : BackgroundService
{
    private const int MaxIdsPerRead = 500;

    // A request to stop does not wait until all items are in their queues.
    private const int MaxPagesPerCheck = 4;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(1);

    // One process stops the items, and another one continues after this time if some are left.
    private static readonly TimeSpan TimeToStop = TimeSpan.FromSeconds(20);

    private readonly JobSignal _signal = signals.Of(BatchRuns.Queue);
    private readonly StallTracker _progress = monitor.Watch("batches");
    private bool _hasOpenBatches;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new RestartingTaskRunner(MinInterval, LogFailure, clock.Real(), _progress).RunAsync(WatchAsync, stoppingToken);

    // The delays use real time, so that a batch also ends in a test whose clock does not advance.
    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task woken = _signal.Changed.Next;
            _hasOpenBatches = (_signal.TakeStoreChanged() || _hasOpenBatches)
                && access.IsHere;
            if (_hasOpenBatches)
                _hasOpenBatches = await CheckAsync(cancellationToken).ConfigureAwait(false);
            _progress.MarkIdle();

            await Task.Delay(MinInterval, clock.Real(), cancellationToken).ConfigureAwait(false);
            TimeSpan longest = _hasOpenBatches ? MaxInterval - MinInterval : Timeout.InfiniteTimeSpan;
            await woken.WaitAsync(longest, clock.Real(), cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Takes the next step for each batch. One that fails does not keep the others from theirs.</summary>
    /// <returns>Whether there was an open batch.</returns>
    private async Task<bool> CheckAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
        IReadOnlyList<JobRun> open =
            await store.Queues.FindAsync(BatchRuns.Open, cancellationToken).ConfigureAwait(false);
        List<BatchScan> scans = [];
        List<Task> steps = [];
        ILookup<Guid, JobRun> pages = open.Where(BatchRuns.IsPage).ToLookup(page => BatchPage.Read(page).BatchId);
        foreach (JobRun batch in open.Where(BatchRuns.IsBatch))
            await TryAsync(PrepareAsync(batch)).ConfigureAwait(false);
        foreach (IGrouping<Guid, JobRun> packed in pages)
            await TryAsync(UnpackAsync(packed.Take(MaxPagesPerCheck), cancellationToken)).ConfigureAwait(false);
        await ReadItemsAsync(scans, cancellationToken).ConfigureAwait(false);
        foreach (BatchScan scan in scans)
            await TryAsync(SaveAsync(scan, cancellationToken)).ConfigureAwait(false);
        await Task.WhenAll(steps).ConfigureAwait(false);
        return open.Count > 0;

        async Task TryAsync(Task step)
        {
            steps.Add(step);
            await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (IsFull(step.Exception?.InnerException))
                history.RecordFullStore();
            cancellationToken.ThrowIfCancellationRequested();
        }

        async Task PrepareAsync(JobRun batch)
        {
            if (!await TryStopAsync(batch, now, cancellationToken).ConfigureAwait(false))
                scans.Add(new(batch, now) { HasPages = pages.Contains(batch.Id) });
        }
    }

    private async Task UnpackAsync(IEnumerable<JobRun> pages, CancellationToken cancellationToken)
    {
        foreach (JobRun page in pages)
            await unpacker.UnpackAsync(page, cancellationToken).ConfigureAwait(false);
        _signal.SetStoreChanged();
    }

    /// <summary>Stops the items of a batch if that was requested, and no process has just begun to do so.</summary>
    private async Task<bool> TryStopAsync(JobRun run, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (!BatchRuns.IsStopRequested(run) || (now - run.BeganAt)?.Duration() < TimeToStop
            || !BatchRuns.HasOpenItems(run))
        {
            return false;
        }

        JobChanges begun = new() { Runs = [run with { BeganAt = now }] };
        if (await store.SaveAsync(begun, cancellationToken).ConfigureAwait(false))
            await batches.StopItemsAsync(StoredBatch.Read(run), cancellationToken).ConfigureAwait(false);

        _signal.SetStoreChanged();
        return true;
    }

    // Batches share their reads, so that many small ones need few queries.
    private async Task ReadItemsAsync(List<BatchScan> scans, CancellationToken cancellationToken)
    {
        for (scans = scans.FindAll(MoveNext); scans.Count > 0; scans = scans.FindAll(MoveNext))
        {
            Dictionary<Guid, JobRunState> states = [];
            foreach (Guid[] ids in scans.SelectMany(scan => scan.Page).Chunk(MaxIdsPerRead))
            {
                foreach (JobRun item in await store.FindRunsAsync(ids, cancellationToken).ConfigureAwait(false))
                    states.TryAdd(item.Id, item.State);
            }

            scans.ForEach(scan => scan.Record(states));
        }

        static bool MoveNext(BatchScan scan) => scan.MoveNext();
    }

    // After a conflict, the next check reads what the other process has stored.
    private async Task SaveAsync(BatchScan scan, CancellationToken cancellationToken)
    {
        JobRun[] changed = scan.Plan();
        try
        {
            if (changed is [] || !await TrySaveAsync(changed).ConfigureAwait(false))
                return;
        }
        catch (Exception failure) when (changed is [_, _] && IsFull(failure))
        {
            // The items can expire, and make room for the final command, only after a sweep is stored.
            if (scan.PlanProgress() is [_] progress)
                await TrySaveAsync(progress).ConfigureAwait(false);
            throw;
        }

        if (changed is [_, var final])
            store.Announce(final.Queue!);
        else if (changed[0].EndedAt is not null)
            history.RecordGrowth(changed[0]);

        ValueTask<bool> TrySaveAsync(JobRun[] runs) => store.SaveAsync(new() { Runs = runs }, cancellationToken);
    }

    private bool IsFull(Exception? failure) =>
        failure is not null && store.FindRefusal(failure)?.Code == CatgaErrorCodes.Unavailable;

    // The host can stop the replicated store before this service.
    private void LogFailure(Exception failure, TimeSpan delay)
    {
        if (!activeRuns.IsStopping || store.FindRefusal(failure) is null)
            JobLog.BatchCheckFailed(logger, failure, delay);
    }
}
