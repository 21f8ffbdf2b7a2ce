namespace Catga.Jobs.Execution;

/// <summary>Finds timers whose overlapping runs occupy all of this replica's slots in a queue.</summary>
internal static class TimerOverlapDetector
{
    internal static bool FillsQueue(ActiveRun firing, IEnumerable<ActiveRun> all, JobOptions options) =>
        firing.Run.Queue is { } queue
        && all.Where(active => active == firing || (active is { Timer: not null, IsWorking: true }
                && active.Run.Queue == queue))
            .CountBy(active => active.Timer.GetValueOrDefault())
            .Where(timer => timer.Value > 1)
            .Sum(timer => timer.Value) >= FindLimit(options, queue);

    private static int FindLimit(JobOptions options, string queue)
    {
        int limit = options.QueueLimits.TryGetValue(queue, out int own) ? own : JobOptions.DefaultConcurrencyLimit;
        if (options.TotalQueueLimits.TryGetValue(queue, out int total))
            limit = int.Min(limit, total);
        return int.Min(limit, options.MaxConcurrency ?? limit);
    }
}
