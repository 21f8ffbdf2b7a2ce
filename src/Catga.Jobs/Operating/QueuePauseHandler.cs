using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Queues;
using Catga.Startup;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Pauses and resumes queues, in a process that can use the store.</summary>
/// <remarks>A pause is a coordination record. The claim statement checks it, so it costs no round trip.</remarks>
internal sealed class QueuePauseHandler(
    IRunStore store, BackgroundHandlerRegistry registry, HandlerDirectory handlers, TimeProvider clock,
    ILogger<QueuePauseHandler> logger) : IRequestHandler<PauseQueue, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(PauseQueue request, CancellationToken cancellationToken)
    {
        (string queue, bool pauses, _) = request;
        if (!BackgroundHandlerRegistry.IsQueueName(queue))
            return UnknownQueue(queue);
        if (pauses && queue == BatchRuns.Queue)
            return CatgaError.Conflict("Batches cannot be paused. Pause the queues of their items instead.");

        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            CoordinationRecord record = await FindAsync(queue, cancellationToken).ConfigureAwait(false);
            if (record.Version == 0 && !await ExistsAsync(queue, cancellationToken).ConfigureAwait(false))
                return UnknownQueue(queue);
            if (IsDone(request, record))
                return Unit.Value;

            JobChanges change = pauses
                ? new() { Coordination = new QueuePause(clock.GetUtcNow(), Until: null).WriteTo(record) }
                : new() { RemovedCoordination = record };
            if (!await store.SaveAsync(change, cancellationToken).ConfigureAwait(false))
                continue;

            store.Announce(queue);
            if (store.IsInTransaction)
                store.AfterTransaction(() => LogOutcome(request));
            else
                Log(request, isStored: true);
            return Unit.Value;
        }

        return JobChangeHandler.KeepsChanging;
    }

    private static bool IsDone(PauseQueue request, CoordinationRecord record) =>
        request.IsPaused ? QueuePause.Read(record) is { Until: null } : record.Version == 0;

    private Task<CoordinationRecord> FindAsync(string queue, CancellationToken cancellationToken) =>
        store.Queues.FindRecordAsync(CoordinationRecord.PauseOf(queue), cancellationToken);

    // The application or a savepoint can decide the outcome, so only the store knows it. The read must not join the
    // transaction that has just ended.
    private void LogOutcome(PauseQueue request)
    {
        using (ExecutionContext.SuppressFlow())
            _ = Task.Run(ReadAsync);

        async Task ReadAsync()
        {
            try
            {
                CoordinationRecord pause = await FindAsync(request.Queue, CancellationToken.None).ConfigureAwait(false);
                Log(request, IsDone(request, pause));
            }
            catch (Exception failure)
            {
                JobLog.PauseNotRead(logger, failure, request.Queue);
            }
        }
    }

    private void Log(PauseQueue request, bool isStored)
    {
        string caller = request.Caller?.ReplaceLineEndings(" ") ?? "The application";
        if (!isStored)
            JobLog.PauseRolledBack(logger, request.Queue);
        else if (request.IsPaused)
            JobLog.QueuePaused(logger, caller, request.Queue);
        else
            JobLog.QueueResumed(logger, caller, request.Queue);
    }

    private CatgaError UnknownQueue(string queue) =>
        CatgaError.NotFound($"There is no queue \"{queue}\". This process has: {StartupReport.List(registry.Queues)}.");

    // The queue may be declared only in a worker process.
    private async Task<bool> ExistsAsync(string queue, CancellationToken cancellationToken) =>
        registry.Queues.Contains(queue, StringComparer.Ordinal)
        || handlers.LastList.Handlers.Any(each => each.Handler.Queue == queue)
        || await RunReader.FindAsync(store, new() { Queue = queue, Max = 1 }, cancellationToken).ConfigureAwait(false)
            is [_, ..];
}
