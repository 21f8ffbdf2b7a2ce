using Catga.Jobs.Execution;

namespace Catga.Jobs.Queues;

/// <summary>Reads the status of all queues, and explains why due work is stuck.</summary>
internal sealed class QueueStatusReader(
    IRunStore store, BackgroundHandlerRegistry handlers, QueueRateLimiters rates, QueueHolds holds,
    UnreadableWorkMonitor unreadable, TimeProvider clock)
{
    private const int MaxUnknownCommands = 10;

    private static readonly TimeSpan StallThreshold = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StallThresholdWhileRunning = TimeSpan.FromMinutes(30);

    // The first status read can precede the loops of this process, which are about to claim the overdue runs.
    private readonly DateTimeOffset _startedAt = clock.GetUtcNow();

    internal async Task<IReadOnlyList<QueueStatus>> ReadAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        ILookup<string, RunCount> counts = (await store.CountAsync(now, cancellationToken).ConfigureAwait(false))
            .ToLookup(count => count.Queue, StringComparer.Ordinal);
        Dictionary<string, QueuePause> pauses = QueuePause.ReadAll(
            await store.Queues.ReadCoordinationRecordsAsync(cancellationToken).ConfigureAwait(false));

        // The process that has held a queue may be gone, so record the hold here too.
        foreach ((string name, QueuePause pause) in pauses)
            holds.RecordHold(name, pause.Until);
        List<QueueStatus> all = [];
        foreach (string name in counts.Select(queue => queue.Key).Concat(pauses.Keys)
            .Union(handlers.Queues, StringComparer.Ordinal).Order(StringComparer.Ordinal))
        {
            long Sum(JobRunState state, Func<RunCount, bool>? only = null) =>
                counts[name].Where(each => each.State == state && only?.Invoke(each) != false).Sum(each => each.Count);

            QueueStatus queue = new()
            {
                Name = name,
                Waiting = Sum(JobRunState.Waiting, each => !each.IsRetried),
                Retried = Sum(JobRunState.Waiting, each => each.IsRetried),
                Running = Sum(JobRunState.Running),
                Failed = Sum(JobRunState.Failed),
                Due = Sum(JobRunState.Waiting, each => each.IsDue && !each.IsBlocked),
                Blocked = Sum(JobRunState.Waiting, each => each.IsBlocked),
                PausedAt = pauses.GetValueOrDefault(name)?.Since,
                HeldUntil = pauses.GetValueOrDefault(name)?.Until,
            };
            if (queue is { IsPaused: false, Due: > 0 })
                queue = await ExplainAsync(queue, now, cancellationToken).ConfigureAwait(false);
            all.Add(unreadable.Describe(name) is { } problem
                ? queue with { Problem = $"{problem} {queue.Problem}".TrimEnd() }
                : queue);
        }

        return all;
    }

    private async Task<QueueStatus> ExplainAsync(
        QueueStatus queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        string subject = $"the queue {queue.Name}";
        List<string> unknown = [];
        List<string> problems = [];
        JobRun? next = await FindNextAsync(queue.Name, [], now, cancellationToken).ConfigureAwait(false);
        queue = queue with { OldestDue = next is null ? null : RunMetrics.DueSince(next) };
        while (next is not null && handlers.Find(next.Message) is null && unknown.Count < MaxUnknownCommands)
        {
            // A web process normally lacks the handlers for a worker's events and jobs. Only a stall is a problem.
            bool isUsual = next.IsDelivery || next.Job.Length > 0;
            if (!isUsual || await IsStalledAsync(next.Message, StallThreshold).ConfigureAwait(false))
                problems.Add(DescribeUnknown(next, subject));
            unknown.Add(next.Message);
            next = await FindNextAsync(queue.Name, [.. unknown], now, cancellationToken).ConfigureAwait(false);
        }

        TimeSpan longest = queue.Running == 0 ? StallThreshold : StallThresholdWhileRunning;
        if (rates.Find(queue.Name) is { } rate)
        {
            CoordinationRecord queueVersion =
                await store.Queues.ReadQueueVersionAsync(queue.Name, cancellationToken).ConfigureAwait(false);
            queue = queue with { IsThrottled = rate.CountPermits(queueVersion) == 0 };
            longest += queue.Running == 0 ? rate.Interval * 2 : TimeSpan.Zero;
        }

        if (next is not null && await IsStalledAsync(name: null, longest).ConfigureAwait(false))
        {
            problems.Add(queue.Running == 0
                ? $"Runs are due in {subject}, but no replica is processing them."
                : $"Runs are due in {subject}, but none has started for {longest.TotalMinutes} minutes, because the "
                    + "active runs have not finished.");
        }

        return queue with
        {
            Problem = problems.Count == 0 ? null : string.Join(' ', problems),
            IsForOthers = next is null,
        };

        async Task<bool> IsStalledAsync(string? name, TimeSpan threshold) =>
            now - RunMetrics.DueSince(next) >= threshold && now - _startedAt >= StallThreshold
            && !await HasMovedAsync(queue.Name, name, now - threshold, cancellationToken).ConfigureAwait(false);
    }

    private static string DescribeUnknown(JobRun run, string subject) =>
        $"Runs of {run.Message} wait in {subject}, but this replica has no handler for it. " + (run.IsDelivery
            ? "Start the process that has it. If it no longer exists, retire it with "
                + "IJobScheduler.RetireHandlerAsync."
            : "If the command was renamed, give it its old name with [MessageName]. Otherwise, stop these runs.");

    private async Task<JobRun?> FindNextAsync(
        string queue, string[] except, DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<JobRun> first = [];
        foreach (RunStage stage in (RunStage[])[RunStage.Ready, RunStage.AsksForKey])
        {
            first.AddRange(
                await store.Queues.FindAsync(new(queue, stage, 1) { Until = now, Except = except }, cancellationToken)
                    .ConfigureAwait(false));
        }

        return first.MinBy(run => run.StartAt);
    }

    private async Task<bool> HasMovedAsync(
        string queue, string? name, DateTimeOffset since, CancellationToken cancellationToken)
    {
        foreach (JobRunState state in (JobRunState[])[JobRunState.Running, JobRunState.Succeeded, JobRunState.Failed])
        {
            IReadOnlyList<JobRun> runs =
                await store.SearchAsync(new() { State = state, Queue = queue, Name = name }, cancellationToken)
                    .ConfigureAwait(false);
            if (runs.Any(run => (run.EndedAt ?? run.BeganAt) > since || (name is not null && run.EndedAt is null)))
                return true;
        }

        return false;
    }
}
