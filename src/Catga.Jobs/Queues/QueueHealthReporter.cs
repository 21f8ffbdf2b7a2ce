using Catga.Background;
using Catga.Jobs.Execution;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Queues;

/// <summary>Reports stalled queues and jobs, and wrong clocks, to the health check and the log.</summary>
internal sealed class QueueHealthReporter(
    DeclaredJobMonitor jobs, ClockSkewRepair skew, UnreadableWorkMonitor unreadable, StalledWorkMonitor monitor,
    ILogger<QueueHealthReporter> logger)
{
    private readonly StallTracker _progress = Watch(monitor, unreadable);

    internal async Task CheckAsync(
        IReadOnlyList<QueueStatus> queues, IReadOnlyList<QueueStatus>? beforeClockJump, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        // After a jump of the clock, as in a test or a suspended machine, the workers have had no time yet.
        bool IsCertain(QueueStatus queue) =>
            beforeClockJump?.Any(old => (old.Name, old.OldestDue) == (queue.Name, queue.OldestDue)) != false;

        string?[] problems =
        [
            .. queues.Where(IsCertain).Select(each => each.Problem),
            await jobs.CheckAsync(now, cancellationToken).ConfigureAwait(false),
            await skew.CheckAsync(now, cancellationToken).ConfigureAwait(false),
        ];
        Report(string.Join(' ', problems.OfType<string>()));
    }

    internal void MarkIdle() => _progress.MarkIdle();

    // Waiting does not make work readable, so the health check reports it at once.
    private static StallTracker Watch(StalledWorkMonitor monitor, UnreadableWorkMonitor unreadable)
    {
        monitor.ProblemSources.Enqueue(unreadable.DescribeAll);
        return monitor.Watch("queues");
    }

    private void Report(string problems)
    {
        if (problems.Length > 0 && problems != _progress.Reason)
            JobLog.StandsStill(logger, problems);
        _progress.Reason = problems.Length > 0 ? problems : null;
        if (problems.Length > 0)
            _progress.Begin();
        else
            _progress.MarkIdle();
    }
}
