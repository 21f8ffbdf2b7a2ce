using Catga.Background;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Queues;

/// <summary>Reports stalled queues and jobs, and wrong clocks, to the health check and the log.</summary>
internal sealed class QueueHealthReporter(
    DeclaredJobMonitor jobs, ClockSkewRepair skew, StalledWorkMonitor monitor, ILogger<QueueHealthReporter> logger)
{
    private readonly StallTracker _progress = monitor.Watch("queues");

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
