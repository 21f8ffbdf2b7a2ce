using Catga.Cluster;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Adds the commands and batches of one caller to their queues.</summary>
internal sealed class RunEnqueuer(
    JobRequestSender sender, RunFactory newRuns, BatchFactory newBatches, RunChangeHandler runs,
    BulkEnqueueHandler bulk, BatchHandler batches, IServiceProvider services, ILogger<JobScheduler> logger)
{
    /// <summary>Adds one run. <paramref name="chosenIds"/> has the IDs that a tenant sees, by stored ID.</summary>
    internal async ValueTask<CatgaResult<Guid>> AddAsync(
        object command, DateTimeOffset? time, Guid? id, IReadOnlyDictionary<Guid, Guid>? chosenIds,
        CancellationToken cancellationToken)
    {
        if (!newRuns.Create(command, time, id, services).TryGetValue(out JobRun? run, out CatgaError? refusal))
            return Report(command, refusal);

        EnqueueRun request = new(TenantRuns.WithChosenId(run, chosenIds));
        CatgaError? error = await AddOnceAsync(runs, request, cancellationToken).ConfigureAwait(false);
        return error is null ? run.Id : Report(command, error);
    }

    internal async ValueTask<CatgaResult<IReadOnlyList<Guid>>> AddManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids,
        IReadOnlyDictionary<Guid, Guid>? chosenIds,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(commands);
        IRequest<TResponse>[] all = [.. commands];
        Guid[]? chosen = ids?.ToArray();
        if (chosen is not null && chosen.Length != all.Length)
            throw new ArgumentException($"There are {chosen.Length} IDs for {all.Length} commands.", nameof(ids));

        (CatgaResult<JobRun[]> result, object? refused) = newRuns.CreateMany(all, chosen, services);
        if (!result.TryGetValue(out JobRun[]? created, out CatgaError? refusal))
            return Report(refused!, refusal);

        created = Array.ConvertAll(created, run => TenantRuns.WithChosenId(run, chosenIds));
        CatgaError? error = created.Length == 0
            ? null
            : await AddOnceAsync(bulk, new EnqueueRuns(created), cancellationToken).ConfigureAwait(false);
        return error is null ? Array.ConvertAll(created, run => run.Id) : Report(all[0], error);
    }

    internal async ValueTask<CatgaResult<Guid>> AddBatchAsync(
        IEnumerable<object> items, object then, Guid? id, IReadOnlyDictionary<Guid, Guid>? chosenIds,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(then);
        CatgaResult<EnqueueBatch> created = newBatches.Create(items, then, id, chosenIds, services);
        if (!created.TryGetValue(out EnqueueBatch? request, out CatgaError? error))
            return Report(then, error, "the batch of ");

        error = await AddOnceAsync(batches, request, cancellationToken).ConfigureAwait(false);
        return error is null ? request.Batch.Id : Report(then, error, "the batch of ");
    }

    // The next leader deduplicates by ID, so a retry is safe. The caller may not know the ID, and could not retry.
    private async ValueTask<CatgaError?> AddOnceAsync<TRequest>(
        IRequestHandler<TRequest, Unit> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<Unit>
    {
        CatgaError? error = (await sender.SendAsync(handler, request, cancellationToken).ConfigureAwait(false)).Error;
        return error?.Code == ClusterErrorCodes.OutcomeUnknown
            && (await sender.SendAsync(handler, request, cancellationToken).ConfigureAwait(false)).IsSuccess
                ? null
                : error;
    }

    // The error is logged, because a caller that ignores the result would lose its work silently.
    internal CatgaError Report(object command, CatgaError error, string prefix = "")
    {
        JobLog.NotAdded(logger, prefix + command.GetType().Name, error);
        return error;
    }
}
