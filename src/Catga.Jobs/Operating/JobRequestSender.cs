using System.Transactions;
using Catga.Cluster;
using Catga.Jobs.Queues;

namespace Catga.Jobs.Operating;

/// <summary>Executes one caller's requests in its transaction, in the shared database, or on the leader.</summary>
internal sealed class JobRequestSender(
    IRunStore store, StoreAccessRouter access, RunFactory newRuns, IServiceProvider services, CommandScope commands)
{
    private bool _hasEnqueued;

    /// <summary>Whether a request goes to another node.</summary>
    internal bool Forwards => !access.IsHere && !store.IsInTransaction;

    // An enqueued command also joins a transaction that the application has begun.
    internal ValueTask<bool> IsInTransactionAsync(CancellationToken cancellationToken) => store.RunForCallerAsync(
        newRuns.ScopeOf(services),
        () => new ValueTask<bool>(store.IsInTransaction || Transaction.Current is not null),
        isFenced: false,
        cancellationToken);

    internal ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse> =>
        commands is { ActiveLeaderWork: null, Context.Fence: null }
        || request is ReadJobs or ReadRuns or ReadQueues or ReadOutcomes or SearchRuns or SearchTenantRuns or LocateRuns
            or SearchBatchItems
            ? SendAsync(handler, request, isFenced: false, cancellationToken)
            : SendFencedAsync(handler, request, cancellationToken);

    private async ValueTask<CatgaResult<TResponse>> SendFencedAsync<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        if (commands.ActiveLeaderWork is { } work && await work.CheckAsync().ConfigureAwait(false) is { } refusal)
            return refusal;

        try
        {
            return await SendAsync(handler, request, isFenced: true, cancellationToken).ConfigureAwait(false);
        }
        catch (CatgaException failure) when (failure.Error.Code == CatgaErrorCodes.Fenced)
        {
            return failure.Error;
        }
    }

    private ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler,
        TRequest request,
        bool isFenced,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse> =>
        store.IsInTransaction || store is ISharedJobStore
            ? store.RunForCallerAsync(
                newRuns.ScopeOf(services),
                () =>
                {
                    // Checked only once: change detection takes time per entity, and a loop may enqueue for each.
                    JobRun? added = (request as EnqueueRun)?.Run ?? (request as EnqueueRuns)?.Runs[0]
                        ?? (request as EnqueueBatch)?.Batch;
                    if (added is not null && !Interlocked.Exchange(ref _hasEnqueued, value: true))
                        newRuns.CheckUnsaved(added, services);
                    return handler.HandleAsync(request, cancellationToken);
                },
                isFenced,
                cancellationToken)
            : access.Sender.SendAsync(request, cancellationToken);
}
