using Catga.Jobs.Batches;
using Catga.Jobs.Entries;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Operating;

/// <summary>Starts and stops batches, in a process that can use the store.</summary>
internal sealed class BatchHandler(
    IRunStore store, RunChangeHandler runs, BulkRunChanger bulk, BatchUnpacker unpacker, TimeProvider clock)
    : IRequestHandler<EnqueueBatch, Unit>, IRequestHandler<StopBatch, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(EnqueueBatch request, CancellationToken cancellationToken)
    {
        JobRun batch = request.Batch;
        JobChanges changes = new() { Runs = [batch, .. request.Items] };
        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            if (await store.FindRunsAsync([batch.Id], cancellationToken).ConfigureAwait(false) is [var stored, ..])
                return ResolveDuplicate(stored, batch);
            if (!await store.Queues.TryAddAllAsync(changes, cancellationToken).ConfigureAwait(false))
                continue;

            foreach (JobRun first in changes.Runs.DistinctBy(run => run.Queue))
                store.Announce(first.Queue!);
            return Unit.Value;
        }

        return JobChangeHandler.KeepsChanging;
    }

    public async ValueTask<CatgaResult<Unit>> HandleAsync(StopBatch request, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            IReadOnlyList<JobRun> found =
                await store.FindRunsAsync([request.Id], cancellationToken).ConfigureAwait(false);
            if (found.FirstOrDefault(BatchRuns.IsBatch) is not { } batch)
                return BatchRuns.NotFound(request.Id);

            // A transaction has no room for the items, so the watcher stops them after the commit.
            if (store.IsInTransaction
                || BatchRuns.PlanStop(batch) is not { IsSuccess: true, Value.Runs: [var stopped] })
            {
                return await runs.HandleAsync(new ChangeRun(batch.Id, RunAction.Stop), cancellationToken)
                    .ConfigureAwait(false);
            }

            // The time tells the watchers to take over only if this process fails.
            JobChanges begun = new() { Runs = [stopped with { BeganAt = JobPlanner.Round(clock.GetUtcNow()) }] };
            if (await store.SaveAsync(begun, cancellationToken).ConfigureAwait(false))
            {
                await StopItemsAsync(StoredBatch.Read(batch), CancellationToken.None).ConfigureAwait(false);
                return Unit.Value;
            }
        }

        return JobChangeHandler.KeepsChanging;
    }

    /// <summary>Stops the open items of a batch whose stop is stored.</summary>
    internal async Task StopItemsAsync(StoredBatch batch, CancellationToken cancellationToken)
    {
        Guid[] items = [.. batch.FindItems(ItemOutcome.Pending, ItemOutcome.Failed)];
        await bulk.ChangeAsync(items, new(), RunAction.Stop, changed: null, cancellationToken).ConfigureAwait(false);

        // Pages now turn into stopped items, but the watcher may have been unpacking one when the stop was stored.
        if (store is OrderedJobStore)
        {
            await unpacker.UnpackAllAsync(cancellationToken).ConfigureAwait(false);
            await bulk.ChangeAsync(items, new(), RunAction.Stop, changed: null, cancellationToken)
                .ConfigureAwait(false);
        }

        store.Announce(BatchRuns.Queue);
    }

    /// <summary>Reads a batch beside a transaction of the replicated store; empty in all other cases.</summary>
    /// <remarks>In the transaction, the read would conflict with each change of the counts.</remarks>
    internal ValueTask<IReadOnlyList<JobRun>> FindCommittedAsync(Guid id, CancellationToken cancellationToken) =>
        store is OrderedJobStore { IsInTransaction: true } ordered
            ? ordered.ReadCommittedAsync(entries => entries.FindRuns(id), cancellationToken)
            : new([]);

    private static CatgaResult<Unit> ResolveDuplicate(JobRun stored, JobRun batch) =>
        !BatchRuns.IsBatch(stored)
            ? CatgaError.Conflict(
                $"The ID {batch.Id} belongs to a command of type {stored.Message}. Nothing was enqueued.")
            : StoredBatch.Read(stored).Digest != StoredBatch.Read(batch).Digest
                ? CatgaError.Conflict(
                    $"The ID {batch.Id} belongs to a batch with other commands, or with other headers such as the "
                    + "tenant. Nothing was enqueued.")
                : BatchRuns.IsStopRequested(stored)
                    && StoredBatch.Read(stored).FindItems(ItemOutcome.Pending, ItemOutcome.Stopped).Any()
                    ? CatgaError.Conflict(
                        $"The batch {batch.Id} was stopped, so nothing was enqueued. To continue it, call "
                        + "RetryBatchAsync.")
                    : Unit.Value;
}
