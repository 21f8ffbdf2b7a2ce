using System.Collections.Concurrent;
using Catga.Background;
using Catga.Jobs.Execution;
using Catga.Telemetry;

namespace Catga.Jobs.Queues;

/// <summary>Begins and ends the pauses that handlers ask for. A hold is a pause with an end time.</summary>
internal sealed class QueueHolds(
    IRunStore store, StoreAccessRouter access, TimeProvider clock, WorkLogger<QueueHolds> logger)
    : IQueueHolds, IRequestHandler<HoldQueue, Unit>
{
    private const int MaxConflictAttempts = 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // The end times of the known holds. A worker that asks for runs after that time removes the pause record.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _holds = new(StringComparer.Ordinal);

    public async Task HoldAsync(JobRun run, TimeSpan time)
    {
        HoldQueue request = new(run.Queue!, time);
        try
        {
            using TimeLimit limit = new(Timeout, clock.Real(), CancellationToken.None);
            _ = access.IsHere
                ? (await HandleAsync(request, limit.Token).ConfigureAwait(false)).GetValueOrThrow()
                : await access.AskThroughFailoverAsync(request, limit.Token).ConfigureAwait(false);
            JobLog.QueueHeld(logger, run.Message, request.Queue, time);
        }
        catch (Exception failure)
        {
            JobLog.QueueNotHeld(logger, failure, request.Queue, run.Message);
        }
    }

    public async ValueTask<CatgaResult<Unit>> HandleAsync(HoldQueue request, CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        for (int attempt = 0; attempt < MaxConflictAttempts; attempt++)
        {
            // A hold never shortens a pause, but it replaces the hold of a bulk stop, which can end at any moment.
            CoordinationRecord record = await FindAsync(request.Queue, cancellationToken).ConfigureAwait(false);
            QueuePause? stored = QueuePause.Read(record);
            if (stored is { StopId: null } && !(stored.Until < now + request.Time))
                return Unit.Value;

            QueuePause hold = new(stored?.Since ?? now, now + request.Time);
            RecordHold(request.Queue, hold.Until);
            if (await store.SaveAsync(new() { Coordination = hold.WriteTo(record) }, cancellationToken)
                .ConfigureAwait(false))
                return Unit.Value;
        }

        return CatgaError.Conflict($"The pause of the queue {request.Queue} keeps changing.");
    }

    /// <summary>Remembers when the hold of a queue ends, if it has one.</summary>
    internal void RecordHold(string queue, DateTimeOffset? until)
    {
        if (until is { } time)
            _holds[queue] = time;
    }

    /// <summary>Resumes a queue if its hold is over. This needs no round trip unless a known hold is due.</summary>
    internal async ValueTask EndDueHoldAsync(string queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (!_holds.TryGetValue(queue, out DateTimeOffset known) || known > now)
            return;

        CoordinationRecord record = await FindAsync(queue, cancellationToken).ConfigureAwait(false);
        DateTimeOffset? until = QueuePause.Read(record)?.Until;
        if (until > now)
        {
            RecordHold(queue, until);
        }
        else if (until is null
            || await store.SaveAsync(new() { RemovedCoordination = record }, cancellationToken).ConfigureAwait(false))
        {
            _holds.TryRemove(new(queue, known));
            store.Announce(queue);
        }
    }

    private Task<CoordinationRecord> FindAsync(string queue, CancellationToken cancellationToken) =>
        store.Queues.FindRecordAsync(CoordinationRecord.PauseOf(queue), cancellationToken);
}
