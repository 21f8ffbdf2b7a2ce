namespace Catga.Jobs.Entries;

/// <summary>The queues of an <see cref="OrderedJobStore"/>.</summary>
internal sealed class OrderedQueueStore(OrderedJobStore store) : IQueueStore
{
    private const int RemovalBatchSize = 200;

    // Claiming a run rewrites its command, which must not use up the size limit of the handler's transaction.
    private const int LargeCommand = 16 * 1024;

    public ValueTask<IReadOnlyList<JobRun>> FindAsync(RunQuery query, CancellationToken cancellationToken) =>
        store.ReadAsync(
            entries => KeysOf(entries, query).Take(query.Max).Select(key => entries.RunOf(key)),
            cancellationToken);

    public ValueTask<IReadOnlyList<Guid>> FindIdsAsync(RunQuery query, CancellationToken cancellationToken) =>
        store.ReadAsync(entries => KeysOf(entries, query).Take(query.Max).Select(JobKeys.IdIn), cancellationToken);

    public ValueTask<IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)>> PeekAsync(
        string queue, IReadOnlyList<string> except, CancellationToken cancellationToken) => store.ReadAsync(
            entries => RunQuery.NeedWorker.SelectMany(stage => KeysOf(entries, RunQuery.ToPeek(queue, stage, except))
                .Take(1).Select(key => (stage, JobKeys.TimeIn(key)))),
            cancellationToken);

    public ValueTask<bool> TryAddAllAsync(JobChanges changes, CancellationToken cancellationToken) =>
        store.SaveAsync(changes, cancellationToken);

    public async ValueTask<bool> TryEndAsync(JobRun ended, NextRunClaimRequest? nextClaim = null)
    {
        if (nextClaim is not null
            && await store.ReadCommittedAsync(entries => FindSuccessor(entries, ended), CancellationToken.None)
                .ConfigureAwait(false) is [var next]
            && nextClaim.Messages.Contains(next.Message) && next.Content.Length < LargeCommand
            && store.HoldsInTransaction(entries => CanStart(entries, next)))
        {
            next = next.Claim(ended.Worker!, ended.Node!, ended.EndedAt!.Value) with
            {
                HoldsKey = true,
                IsBlocked = false,
            };
            if (await store.SaveAsync(new() { Runs = [ended with { HoldsKey = false }, next] }).ConfigureAwait(false))
            {
                nextClaim.Successor = next with { Version = next.Version + 1 };
                return true;
            }
        }

        return await store.SaveAsync(new() { Runs = [ended] }).ConfigureAwait(false);
    }

    public ValueTask<IReadOnlyList<RunClaim>> ReadClaimsAsync(CancellationToken cancellationToken) => store.ReadAsync(
        entries => entries.Scan<string>(JobKeys.OfStage(RunStage.Running))
            .Select(entry => entries.RunOf(entry.Key))
            .Select(run => new RunClaim(run.Id, run.Worker!, run.Version, run.Queue!)),
        cancellationToken);

    public ValueTask<IReadOnlyList<CoordinationRecord>> ReadCoordinationRecordsAsync(
        CancellationToken cancellationToken) => store.ReadAsync(
        entries => entries.Scan<string>(JobKeys.CoordinationRecords)
            .Select(entry =>
                IndexedJobRepository.ParseCoordinationRecord(
                    entry.Key[JobKeys.CoordinationRecords.Length..], entry.Value)), cancellationToken);

    public async ValueTask RemoveAsync(RunQuery query, int kept, CancellationToken cancellationToken)
    {
        IReadOnlyList<Guid> old = await store
            .ReadAsync(entries => KeysOf(entries, query).SkipLast(kept).Select(JobKeys.IdIn), cancellationToken)
            .ConfigureAwait(false);
        foreach (Guid[] some in old.Chunk(RemovalBatchSize))
        {
            IReadOnlyList<JobRun> runs = await store.FindRunsAsync(some, cancellationToken).ConfigureAwait(false);
            JobRun[] removed =
            [
                .. runs.Where(run => run.Queue == query.Queue && run.Stage == query.Stage
                    && !(query.KeepsStoppedItems && run is { State: JobRunState.Cancelled, BatchId: not null })),
            ];
            await store.SaveAsync(new() { RemovedRuns = removed }, cancellationToken).ConfigureAwait(false);
        }
    }

    // The run may have arrived after the handler's transaction began, or the handler may have paused the queue.
    private static bool CanStart(IOrderedKeyValueView entries, JobRun next) =>
        !IsPaused(entries, next.Queue!) && entries.FindRuns(next.Id).Any(run => run.Version == next.Version);

    internal static bool IsPaused(IOrderedKeyValueView entries, string queue) =>
        entries.Get<string>(JobKeys.CoordinationRecords + CoordinationRecord.PauseOf(queue)) is not null;

    private static IEnumerable<JobRun> FindSuccessor(IOrderedKeyValueView entries, JobRun ended) =>
        from key in KeysOf(entries, new(ended.Queue!, RunStage.Blocked, 1) { Keys = [ended.Key!], IsForWorker = true })
            .Take(1)
        let before = JobKeys.TimeIn(key).AddTicks(-1)
        where !((RunStage[])[RunStage.Ready, RunStage.AsksForKey])
            .Any(stage => KeysOf(entries, new(ended.Queue!, stage, 1) { Until = before }).Any())
        select entries.RunOf(key);

    private static IEnumerable<string> KeysOf(IOrderedKeyValueView entries, RunQuery query)
    {
        if (query.IsForWorker && IsPaused(entries, query.Queue))
            return [];

        HashSet<string> except = new(query.Except, StringComparer.Ordinal);
        return query.Stages
            .SelectMany(stage => query.Keys is null || stage == RunStage.AsksForKey
                ? [JobKeys.OfQueueStage(query.Queue, stage)]
                : query.Keys.Select(key => JobKeys.OfQueueStage(query.Queue, stage, key)))
            .SelectMany(prefix =>
                entries.Scan<string>(prefix).TakeWhile(entry => !(JobKeys.TimeIn(entry.Key) > query.Until)))
            .Where(entry => !except.Contains(entry.Value))

            // The runs that ask for a key have no index of their keys, so filter them here.
            .Where(entry => !query.IsOfOpen || query.Keys!.Contains(entries.RunOf(entry.Key).Key))
            .Select(entry => entry.Key);
    }
}
