using Catga.Jobs.Entries;
using Catga.Startup;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Queues;

/// <summary>Holds the queues whose runs one call is stopping, so that their workers do not outrun it.</summary>
/// <remarks>A hold ends by itself if this process crashes. In a transaction, no worker would see it in time.</remarks>
internal sealed class BulkStopHolds(
    IRunStore store, QueueHolds holds, RuntimeWarnings warnings, TimeProvider clock, ILogger logger) : IAsyncDisposable
{
    private const int MaxRunsWithoutHold = 200;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    private readonly Dictionary<string, QueuePause?> _held = new(StringComparer.Ordinal);

    /// <summary>Holds the queues of the runs that could start now, and renews the holds that are due.</summary>
    /// <returns>Whether a queue is newly held, so that the runs may be outdated.</returns>
    public async Task<bool> CoverAsync(IReadOnlyList<JobRun> runs, CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        IEnumerable<string> due = runs.Where(run => run.State == JobRunState.Waiting && run.StartAt <= now)
            .Select(run => run.Queue).OfType<string>();
        if (store.IsInTransaction)
        {
            await WarnAsync(due, cancellationToken).ConfigureAwait(false);
            return false;
        }

        string[] added = [.. due.Except(_held.Keys, StringComparer.Ordinal)];
        string[] expiring = [.. _held.Where(each => each.Value?.Until < now + (Duration / 2)).Select(each => each.Key)];
        foreach (string queue in added.Concat(expiring))
            await HoldAsync(queue, now, cancellationToken).ConfigureAwait(false);
        return Array.Exists(added, queue => _held[queue] is not null);
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((string queue, QueuePause? hold) in _held.Where(each => each.Value is not null))
        {
            try
            {
                await ReleaseAsync(queue, hold!).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                // The stop has still taken effect.
                JobLog.HoldNotReleased(logger, failure, queue, Duration);
            }
        }
    }

    private async Task WarnAsync(IEnumerable<string> due, CancellationToken cancellationToken)
    {
        foreach ((string queue, int count) in due.CountBy(queue => queue, StringComparer.Ordinal))
        {
            if (count > MaxRunsWithoutHold && warnings.IsEnabled(WarningCode.BulkStopWithoutHold)
                && !await IsPausedAsync(queue, cancellationToken).ConfigureAwait(false))
            {
                warnings.Warn(
                    WarningCode.BulkStopWithoutHold,
                    $"One call stops more than {MaxRunsWithoutHold} due runs of the queue {queue}, so workers can "
                    + "start some of them first. Pause the queue before the call, or call it outside a transaction.");
            }
        }
    }

    // In the replicated store, a read in the caller's transaction would conflict with the heartbeats of workers.
    private async Task<bool> IsPausedAsync(string queue, CancellationToken cancellationToken) =>
        store is OrderedJobStore ordered
            ? await ordered
                .ReadCommittedAsync<bool>(entries => [OrderedQueueStore.IsPaused(entries, queue)], cancellationToken)
                .ConfigureAwait(false) is [true]
            : QueuePause.Read(await FindAsync(queue, cancellationToken).ConfigureAwait(false)) is not null;

    // A pause or hold of the application stays as it is.
    private async Task HoldAsync(string queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        CoordinationRecord record = await FindAsync(queue, cancellationToken).ConfigureAwait(false);
        QueuePause? stored = QueuePause.Read(record);
        if (stored is not null && stored != _held.GetValueOrDefault(queue))
        {
            _held[queue] = null;
            return;
        }

        // The hold is recorded first, so that it is also released if the response to the write is lost.
        QueuePause hold = new(stored?.Since ?? now, now + Duration) { StopId = stored?.StopId ?? Guid.NewGuid() };
        _held[queue] = hold;
        holds.RecordHold(queue, hold.Until);
        try
        {
            if (!await store.SaveAsync(new() { Coordination = hold.WriteTo(record) }, cancellationToken)
                .ConfigureAwait(false))
            {
                _held[queue] = null;
            }
        }
        catch (Exception failure) when (store.FindRefusal(failure)?.Code == CatgaErrorCodes.Unavailable)
        {
            // A full store has no room for the hold, but stopping runs is how to make room.
        }
    }

    private async Task ReleaseAsync(string queue, QueuePause hold)
    {
        CoordinationRecord record = await FindAsync(queue, CancellationToken.None).ConfigureAwait(false);
        if (QueuePause.Read(record)?.StopId == hold.StopId
            && await store.SaveAsync(new() { RemovedCoordination = record }, CancellationToken.None)
                .ConfigureAwait(false))
        {
            store.Announce(queue);
        }
    }

    private Task<CoordinationRecord> FindAsync(string queue, CancellationToken cancellationToken) =>
        store.Queues.FindRecordAsync(CoordinationRecord.PauseOf(queue), cancellationToken);
}
