using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Queues;

/// <summary>Grants concurrency keys to runs. A blocked run cannot be claimed, and so occupies no worker.</summary>
/// <remarks>
/// This only saves waiting, and keeps the order. The transaction of a handler with a key still locks it, because other
/// queues, buses and requests can have the same key.
/// </remarks>
internal sealed class ConcurrencyKeyScheduler(
    IRunStore store, JobWriter writer, BackgroundHandlerRegistry handlers, JobHistoryTrimmer history)
{
    private const int MaxAtOnce = 200;

    /// <summary>Passes the keys of ended runs to their successors.</summary>
    internal async Task PassOnAsync(string queue, CancellationToken cancellationToken)
    {
        CoordinationRecord queueVersion =
            await store.Queues.ReadQueueVersionAsync(queue, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<JobRun> ended = await store.Queues
            .FindAsync(new(queue, RunStage.ReturnsKey, MaxAtOnce), cancellationToken).ConfigureAwait(false);
        List<JobRun[]> steps = [];
        foreach (JobRun run in ended)
        {
            IReadOnlyList<JobRun> next = await FindBlockedAsync(run, max: 1, cancellationToken).ConfigureAwait(false);
            steps.Add(ConcurrencyKeyPlanner.PassOn(run, next is [var first] ? first : null));
        }

        await writer.SaveFirstAsync(steps, queueVersion, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Grants a key to, blocks or skips each due run that needs a key.</summary>
    internal async Task GrantKeysAsync(string queue, DateTimeOffset now, CancellationToken cancellationToken)
    {
        CoordinationRecord queueVersion =
            await store.Queues.ReadQueueVersionAsync(queue, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<JobRun> asking = await store.Queues
            .FindAsync(new(queue, RunStage.AsksForKey, MaxAtOnce) { Until = now }, cancellationToken)
            .ConfigureAwait(false);
        Dictionary<string, JobRun?> lines =
            await FindHoldersAsync(queue, asking, cancellationToken).ConfigureAwait(false);

        // A key without a holder can still have runs that wait for it. They come first, and the next pass continues.
        string[] free = [.. asking.Select(run => run.Key!).Except(lines.Keys, StringComparer.Ordinal)];
        if (free.Length > 0 && await store.Queues
            .FindAsync(new(queue, RunStage.Blocked, MaxAtOnce) { Keys = free }, cancellationToken)
            .ConfigureAwait(false) is [_, ..] left)
        {
            await UnblockFirstAsync(left, queueVersion, cancellationToken).ConfigureAwait(false);
            return;
        }

        IEnumerable<JobRun> behindOthers = asking.Where(run => SkipsDuplicates(run) && lines.ContainsKey(run.Key!));
        foreach (JobRun run in behindOthers.DistinctBy(run => run.Key))
        {
            IReadOnlyList<JobRun> blocked =
                await FindBlockedAsync(run, MaxAtOnce, cancellationToken).ConfigureAwait(false);
            if (blocked.Count > 0)
                lines[run.Key!] = blocked.Count < MaxAtOnce ? blocked[^1] : null;
        }

        IReadOnlyList<JobRun> saved = await writer
            .SaveFirstAsync(
                ConcurrencyKeyPlanner.GrantKeys(asking, lines, SkipsDuplicates, now), queueVersion, cancellationToken)
            .ConfigureAwait(false);
        foreach (JobRun skipped in saved.Where(run => run.EndedAt is not null))
            history.RecordGrowth(skipped);
    }

    /// <summary>Unblocks the runs whose key has no holder, because the holder was removed.</summary>
    internal async Task RepairAsync(string queue, CancellationToken cancellationToken)
    {
        CoordinationRecord queueVersion =
            await store.Queues.ReadQueueVersionAsync(queue, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<JobRun> blocked = await store.Queues
            .FindAsync(new(queue, RunStage.Blocked, MaxAtOnce), cancellationToken).ConfigureAwait(false);
        Dictionary<string, JobRun?> taken =
            await FindHoldersAsync(queue, blocked, cancellationToken).ConfigureAwait(false);
        await UnblockFirstAsync(blocked.Where(run => !taken.ContainsKey(run.Key!)), queueVersion, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task UnblockFirstAsync(
        IEnumerable<JobRun> blocked, CoordinationRecord queueVersion, CancellationToken cancellationToken) =>
        await writer.SaveFirstAsync(
            [.. blocked.DistinctBy(run => run.Key).Select(run => (JobRun[])[ConcurrencyKeyPlanner.Unblock(run)])],
            queueVersion,
            cancellationToken).ConfigureAwait(false);

    private bool SkipsDuplicates(JobRun run) => run.Job.Length == 0 && handlers.SettingsOf(run).SkipsDuplicates;

    private ValueTask<IReadOnlyList<JobRun>> FindBlockedAsync(
        JobRun run, int max, CancellationToken cancellationToken) =>
        store.Queues.FindAsync(new(run.Queue!, RunStage.Blocked, max) { Keys = [run.Key!] }, cancellationToken);

    private async Task<Dictionary<string, JobRun?>> FindHoldersAsync(
        string queue, IReadOnlyList<JobRun> runs, CancellationToken cancellationToken)
    {
        if (runs.Count == 0)
            return [];

        RunQuery query = new(queue, RunStage.Ready, int.MaxValue)
        {
            IsOfHolders = true,
            Keys = [.. runs.Select(run => run.Key!).Distinct(StringComparer.Ordinal)],
        };
        IReadOnlyList<JobRun> holders = await store.Queues.FindAsync(query, cancellationToken).ConfigureAwait(false);
        return holders.DistinctBy(run => run.Key)
            .ToDictionary(run => run.Key!, run => (JobRun?)run, StringComparer.Ordinal);
    }
}
