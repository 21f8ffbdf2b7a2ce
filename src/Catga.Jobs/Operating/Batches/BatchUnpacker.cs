using Catga.Cluster;
using Catga.Jobs.Batches;
using Catga.Jobs.Entries;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Operating;

/// <summary>Moves the items of a <see cref="BatchPage"/> into their queues.</summary>
internal sealed class BatchUnpacker(IRunStore store, JobWriter writer, JobHistoryTrimmer history, TimeProvider clock)
{
    /// <summary>Unpacks all pages, so that a search finds every item. A transaction has no room for that.</summary>
    internal async Task UnpackAllAsync(CancellationToken cancellationToken)
    {
        if (store is not OrderedJobStore { IsInTransaction: false })
            return;

        RunQuery pages = BatchRuns.Open with { Except = [BatchRuns.Message] };
        try
        {
            foreach (JobRun page in await store.Queues.FindAsync(pages, cancellationToken).ConfigureAwait(false))
                await UnpackAsync(page, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (store.FindRefusal(failure)?.Code == CatgaErrorCodes.Unavailable)
        {
            // Runs can also be stopped in a full store. The watcher logs the refusal, and tries again.
        }
    }

    /// <summary>Replaces a page with its items, unless another call has done so.</summary>
    internal async Task UnpackAsync(JobRun page, CancellationToken cancellationToken)
    {
        if (!BatchRuns.IsPage(page))
            return;

        BatchPage content = BatchPage.Read(page);
        List<JobRun> items = content.Unpack();
        bool isStopped = (await store.FindRunsAsync([content.BatchId], cancellationToken).ConfigureAwait(false))
            .Any(BatchRuns.IsStopRequested);
        for (int count = items.Count; count > 0; count = int.Min(count, items.Count))
        {
            List<JobRun> moved = items[..count];
            if (isStopped)
                moved = moved.ConvertAll(item => JobPlanner.Stop(item, JobPlanner.Round(clock.GetUtcNow())));
            JobRun? rest = count == items.Count ? null : page with { Content = content.WriteWith(items[count..]) };
            try
            {
                if (!await MoveAsync(moved, page, rest, cancellationToken).ConfigureAwait(false))
                    return;

                (items, page) = (items[count..], page with { Version = page.Version + 1 });
            }
            catch (Exception failure) when (count > 1 && store.FindRefusal(failure)?.Code == ClusterErrorCodes.TooLarge)
            {
                count /= 2;
            }
        }
    }

    private async Task<bool> MoveAsync(
        List<JobRun> items, JobRun page, JobRun? rest, CancellationToken cancellationToken)
    {
        JobChanges changes =
            rest is null ? new() { Runs = items, RemovedRuns = [page] } : new() { Runs = [.. items, rest] };
        changes = await writer.AddEventsAsync(changes, cancellationToken).ConfigureAwait(false);
        if (!await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            return false;

        items.FindAll(item => item.EndedAt is not null).ForEach(history.RecordGrowth);
        foreach (JobRun first in changes.Runs.DistinctBy(run => run.Queue))
            store.Announce(first.Queue!);
        return true;
    }
}
