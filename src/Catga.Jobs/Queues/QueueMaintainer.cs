using Catga.Jobs.Batches;
using Catga.Jobs.Execution;

namespace Catga.Jobs.Queues;

/// <summary>Runs the maintenance services of the queues, each when it is due.</summary>
internal sealed class QueueMaintainer(
    QueueStatusReader statusReader, ConcurrencyKeyScheduler keys, JobHistoryTrimmer history, QueueMetrics metrics,
    QueueHealthReporter health, UnreadableWorkMonitor unreadable, JobSignals signals)
{
    private const int ReadsBetweenTrims = 40;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(15);

    private int _reads;

    /// <summary>Clears the status, because this process cannot refresh it.</summary>
    internal void Reset()
    {
        metrics.Queues = [];
        health.MarkIdle();
        unreadable.Reset();
    }

    /// <summary>Performs the maintenance that is due. Returns the status of the queues if it was read.</summary>
    internal async Task<IReadOnlyList<QueueStatus>?> RunAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        await history.TrimGrownAsync(now, cancellationToken).ConfigureAwait(false);
        if ((now - metrics.ReadAt).Duration() < ReadInterval)
            return null;

        IReadOnlyList<QueueStatus>? beforeClockJump = now - metrics.ReadAt > ReadInterval * 3 ? metrics.Queues : null;
        await unreadable.CheckAsync(cancellationToken).ConfigureAwait(false);
        IReadOnlyList<QueueStatus> queues = await statusReader.ReadAsync(cancellationToken).ConfigureAwait(false);
        metrics.Queues = queues;
        metrics.ReadAt = now;
        if (queues.Any(queue => queue.Name == BatchRuns.Queue))
            signals.Wake(BatchRuns.Queue);
        await health.CheckAsync(queues, beforeClockJump, now, cancellationToken).ConfigureAwait(false);
        await history.RemoveOrphansAsync(cancellationToken).ConfigureAwait(false);

        // IDs expire, and a history can have grown in many small steps.
        bool trims = ++_reads % ReadsBetweenTrims == 0 || history.TakeFullStore();
        foreach (QueueStatus queue in queues)
        {
            if (queue.Blocked > 0)
                await keys.RepairAsync(queue.Name, cancellationToken).ConfigureAwait(false);
            if (trims)
                await history.TrimQueueAsync(queue.Name, now, cancellationToken).ConfigureAwait(false);
        }

        // This queue is counted only while a batch is open.
        if (trims)
            await history.TrimQueueAsync(BatchRuns.Queue, now, cancellationToken).ConfigureAwait(false);
        return queues;
    }
}
