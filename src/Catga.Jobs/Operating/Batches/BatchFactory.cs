using Catga.Cluster;
using Catga.Jobs.Batches;
using Catga.Jobs.Entries;
using Catga.Jobs.Planning;
using Catga.Messaging;

namespace Catga.Jobs.Operating;

/// <summary>Turns the commands of a batch into the runs that start it.</summary>
internal sealed class BatchFactory(IRunStore store, RunFactory runs, ContextHeaders headers, TimeProvider clock)
{
    /// <summary>Creates the request, with the context of the caller to whom the services belong.</summary>
    internal CatgaResult<EnqueueBatch> Create(
        IEnumerable<object> items, object final, Guid? id, IReadOnlyDictionary<Guid, Guid>? chosenIds,
        IServiceProvider services)
    {
        if (id == Guid.Empty)
            return CatgaError.Invalid("The batch ID must not be empty. Pass null to generate one.");

        object[] commands = [.. items.Take(BatchRuns.MaxItems + 1), final];
        if (commands.Length - 1 > BatchRuns.MaxItems)
        {
            return new CatgaError(
                ClusterErrorCodes.TooLarge,
                $"A batch can have at most {BatchRuns.MaxItems} items. Nothing was enqueued. Let each item handle "
                + "several records, or start the next batch from the final command.");
        }

        // Failed items can outlive their batch, so a later batch with the same ID gets other run IDs.
        DateTimeOffset now = clock.GetUtcNow();
        Guid batchId = id ?? Guid.CreateVersion7(now);
        Guid firstId = RunIds.OfBatch(batchId, now);
        Guid[] ids = [.. Enumerable.Range(0, commands.Length).Select(index => StoredBatch.IdAt(firstId, index))];
        if (!runs.CreateMany(commands, ids, services).Runs.TryGetValue(out JobRun[]? created, out CatgaError? error))
            return error;

        // Equal times make the items compress better.
        Guid? chosenId = chosenIds?.TryGetValue(batchId, out Guid chosen) == true ? chosen : null;
        JobRun[] itemRuns = Array.ConvertAll(
            created[..^1], run => BatchRuns.NameIn(run, batchId, chosenId) with { DueAt = now, HasDerivedId = true });
        string context = RunKeys.ContextOf(created[^1], headers.MayChange);
        JobRun batch =
            TenantRuns.WithChosenId(BatchRuns.Create(batchId, firstId, itemRuns, created[^1], context), chosenIds);
        return new EnqueueBatch(batch, store is OrderedJobStore ? [.. BatchPage.Pack(batch, itemRuns)] : itemRuns);
    }
}
