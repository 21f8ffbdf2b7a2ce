using Catga.Jobs.Handlers;
using Catga.Jobs.Queues;
using Catga.Jobs.Running;
using Catga.Starting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Pauses and resumes queues, in a process that can use the store.</summary>
/// <remarks>A pause is a mark. Each claim looks for it in its own statement, so it costs no round trip.</remarks>
internal sealed class QueuePauseHandler(
    IRunStore store, RunRules rules, HandlerDirectory handlers, TimeProvider clock, ILogger<QueuePauseHandler> logger)
    : IRequestHandler<PauseQueue, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(PauseQueue request, CancellationToken cancellationToken)
    {
        (string queue, bool pauses, string? caller) = request;
        if (store.WhyNoQueues is { } reason)
            return CatgaError.NotFound($"There is no queue {queue}. {reason}");
        if (!RunRules.IsQueueName(queue))
            return Unknown(queue);

        for (int attempt = 0; attempt < JobChangeHandler.MostAttempts; attempt++)
        {
            WorkMark mark =
                await store.Queues.FindMarkAsync(WorkMark.PauseOf(queue), cancellationToken).ConfigureAwait(false);
            bool isPaused = mark.Version > 0;
            if (!isPaused && !await ExistsAsync(queue, cancellationToken).ConfigureAwait(false))
                return Unknown(queue);
            if (isPaused == pauses)
                return Unit.Value;

            JobChanges change =
                pauses ? new() { Mark = mark.PausedAt(clock.GetUtcNow()) } : new() { RemovedMark = mark };
            if (!await store.SaveAsync(change, cancellationToken).ConfigureAwait(false))
                continue;

            store.Announce(queue);
            caller = caller?.ReplaceLineEndings(" ") ?? "The application";
            if (pauses)
                JobLog.QueuePaused(logger, caller, queue);
            else
                JobLog.QueueResumed(logger, caller, queue);
            return Unit.Value;
        }

        return JobChangeHandler.KeepsChanging;
    }

    private CatgaError Unknown(string queue) =>
        CatgaError.NotFound($"There is no queue \"{queue}\". This process has: {StartReport.List(rules.Queues)}.");

    // Only a worker may name the queue.
    private async Task<bool> ExistsAsync(string queue, CancellationToken cancellationToken) =>
        rules.Queues.Contains(queue, StringComparer.Ordinal)
        || handlers.Last.Handlers.Any(each => each.Handler.Queue == queue)
        || await RunReader.FindAsync(store, new() { Queue = queue, Max = 1 }, cancellationToken).ConfigureAwait(false)
            is [_, ..];
}
