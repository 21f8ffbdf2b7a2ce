using Catga.Jobs.Batches;

namespace Catga.Jobs.Operating;

/// <summary>Starts batches and asks them to stop, in a process that can use the store.</summary>
internal sealed class BatchHandler(IRunStore store, RunChangeHandler runs)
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

    public async ValueTask<CatgaResult<Unit>> HandleAsync(StopBatch request, CancellationToken cancellationToken) =>
        (await store.FindRunsAsync([request.Id], cancellationToken).ConfigureAwait(false)).Any(BatchRuns.IsBatch)
            ? await runs.HandleAsync(new ChangeRun(request.Id, RunAction.Stop), cancellationToken).ConfigureAwait(false)
            : BatchRuns.NotFound(request.Id);

    private static CatgaResult<Unit> ResolveDuplicate(JobRun stored, JobRun batch) =>
        !BatchRuns.IsBatch(stored)
            ? CatgaError.Conflict(
                $"The ID {batch.Id} belongs to a command of type {stored.Message}. Nothing was enqueued.")
            : StoredBatch.Read(stored).Digest != StoredBatch.Read(batch).Digest
                ? CatgaError.Conflict(
                    $"The ID {batch.Id} belongs to a batch with other commands, or with other headers such as the "
                    + "tenant. Nothing was enqueued.")
                : Unit.Value;
}
