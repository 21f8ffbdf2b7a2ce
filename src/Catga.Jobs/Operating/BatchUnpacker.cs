using Catga.Jobs.Batches;
using Catga.Jobs.Entries;

namespace Catga.Jobs.Operating;

/// <summary>Moves the items of a <see cref="BatchPage"/> into their queues.</summary>
internal sealed class BatchUnpacker(IRunStore store)
{
    /// <summary>Unpacks all pages, so that a search finds every item. A transaction has no room for that.</summary>
    internal async Task UnpackAllAsync(CancellationToken cancellationToken)
    {
        if (store is not OrderedJobStore { IsInTransaction: false })
            return;

        RunQuery pages = BatchRuns.Open with { Except = [BatchRuns.Message] };
        foreach (JobRun page in await store.Queues.FindAsync(pages, cancellationToken).ConfigureAwait(false))
            await UnpackAsync(page, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces a page with its items, unless another call has done so.</summary>
    internal async Task UnpackAsync(JobRun page, CancellationToken cancellationToken)
    {
        JobChanges changes = new() { Runs = BatchPage.Read(page).Unpack(), RemovedRuns = [page] };
        if (!await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            return;

        foreach (JobRun first in changes.Runs.DistinctBy(run => run.Queue))
            store.Announce(first.Queue!);
    }
}
