namespace Catga.Jobs.Execution;

/// <summary>Finds timers whose overlapping runs occupy all of this replica's slots in a queue.</summary>
internal static class TimerOverlapDetector
{
    // Applications can map Degraded to a 503, so slow runs must not cause it while the queue makes progress.
    private static readonly TimeSpan StallThreshold = TimeSpan.FromMinutes(1);

    // Anyone may see the result, so it names the command. The owner and the name of a timer can contain user data.
    internal static IEnumerable<string> FindProblems(
        IEnumerable<ActiveRun> all, JobOptions options, DateTimeOffset now) =>
        from active in all
        where active is { Timer: not null, IsWorking: true }
        group active by active.Timer into timer
        where timer.Skip(1).Any()
        let waitingSince = timer.Max(each => each.NextFiring > each.Run.BeganAt ? each.NextFiring : each.Run.BeganAt)
        from each in timer
        group (each.Run.Message, WaitingSince: waitingSince) by each.Run.Queue! into queue
        let limit = FindLimit(options, queue.Key)
        let count = queue.Count()
        where count >= limit && now - queue.Min(run => run.WaitingSince) >= StallThreshold
        let commands = queue.Select(run => run.Message).Distinct(StringComparer.Ordinal)
        select $"Timer runs of {string.Join(", ", commands)} pile up: they occupy "
            + $"{count} of {limit} slots in the queue {queue.Key}. Set the next timer as the handler's last step, or "
            + "set Catga:Jobs:DetachesTimerRuns to false.";

    private static int FindLimit(JobOptions options, string queue)
    {
        int limit = options.QueueLimits.TryGetValue(queue, out int own) ? own : JobOptions.DefaultConcurrencyLimit;
        if (options.TotalQueueLimits.TryGetValue(queue, out int total))
            limit = int.Min(limit, total);
        return int.Min(limit, options.MaxConcurrency ?? limit);
    }
}
