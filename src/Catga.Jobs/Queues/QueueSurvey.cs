using Catga.Jobs.Running;

namespace Catga.Jobs.Queues;

/// <summary>Finds out how the work in all queues stands, and why it does not move.</summary>
internal sealed class QueueSurvey(IRunStore store, RunRules rules, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PatienceWithHandlers = TimeSpan.FromMinutes(30);

    // The first survey can be quicker than the loops of this process, which are about to take the overdue runs.
    private readonly DateTimeOffset _startedAt = clock.GetUtcNow();

    internal async Task<IReadOnlyList<QueueStatus>> ReadAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        ILookup<string, RunCount> counts = (await store.CountAsync(now, cancellationToken).ConfigureAwait(false))
            .ToLookup(count => count.Queue, StringComparer.Ordinal);
        List<QueueStatus> all = [];
        foreach (string name in counts.Select(queue => queue.Key).Append("")
            .Union(store.WhyNoQueues is null ? rules.Queues : [], StringComparer.Ordinal).Order(StringComparer.Ordinal))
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
            };
            all.Add(queue.Due == 0 ? queue : await ExplainAsync(queue, now, cancellationToken).ConfigureAwait(false));
        }

        return all;
    }

    private async Task<QueueStatus> ExplainAsync(
        QueueStatus queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (await FindNextAsync(queue.Name, now, cancellationToken).ConfigureAwait(false) is not { } next)
            return queue;

        string subject = queue.Name.Length == 0 ? "the scheduler" : $"the queue {queue.Name}";
        queue = queue with { OldestDue = RunMetrics.DueSince(next) };
        if (rules.Find(next.Message) is null)
        {
            return queue with
            {
                Problem = $"Runs of {next.Message} wait in {subject}, but this replica has no handler for it. If the "
                    + "command was renamed, give it its old name with [MessageName]. Otherwise, stop these runs.",
            };
        }

        TimeSpan patience = queue.Running == 0 ? Patience : PatienceWithHandlers;
        return now - queue.OldestDue < patience || now - _startedAt < Patience
            || await HasMovedAsync(queue.Name, now - patience, cancellationToken).ConfigureAwait(false)
            ? queue
            : queue with
            {
                Problem = queue.Running == 0
                    ? $"Runs are due in {subject}, and no replica takes them."
                    : $"Runs are due in {subject}, and none has begun for {patience.TotalMinutes} minutes, because the "
                        + "running ones do not end.",
            };
    }

    private async Task<JobRun?> FindNextAsync(string queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (queue.Length == 0)
        {
            RunSearch search = new() { State = JobRunState.Waiting, Queue = "", Until = now, Max = 1 };
            return await store.SearchAsync(search, cancellationToken).ConfigureAwait(false) is [var run] ? run : null;
        }

        List<JobRun> first = [];
        foreach (RunStage stage in (RunStage[])[RunStage.Ready, RunStage.AsksForKey])
        {
            first.AddRange(
                await store.Queues.FindAsync(new(queue, stage, 1) { Until = now }, cancellationToken)
                    .ConfigureAwait(false));
        }

        return first.MinBy(run => run.StartAt);
    }

    private async Task<bool> HasMovedAsync(string queue, DateTimeOffset since, CancellationToken cancellationToken)
    {
        foreach (JobRunState state in (JobRunState[])[JobRunState.Running, JobRunState.Succeeded, JobRunState.Failed])
        {
            IReadOnlyList<JobRun> runs =
                await store.SearchAsync(new() { State = state, Queue = queue }, cancellationToken)
                    .ConfigureAwait(false);
            if (runs.Any(run => (run.EndedAt ?? run.BeganAt) > since))
                return true;
        }

        return false;
    }
}
