namespace Catga.Jobs.Entries;

/// <summary>The queues of an <see cref="OrderedJobStore"/>.</summary>
internal sealed class OrderedQueueStore(OrderedJobStore store) : IQueueStore
{
    private const int MostRemovedAtOnce = 200;

    public ValueTask<IReadOnlyList<JobRun>> FindAsync(RunLine line, CancellationToken cancellationToken) =>
        store.ReadAsync(
            entries => KeysOf(entries, line).Take(line.Max).Select(key => entries.RunOf(key, isQueued: true)),
            cancellationToken);

    public ValueTask<IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)>> PeekAsync(
        string queue, IReadOnlyList<string> except, CancellationToken cancellationToken) => store.ReadAsync(
            entries => RunLine.NeedWorker.SelectMany(stage => KeysOf(entries, RunLine.ToPeek(queue, stage, except))
                .Take(1).Select(key => (stage, JobKeys.TimeIn(key)))),
            cancellationToken);

    public ValueTask<bool> TryAddAllAsync(JobChanges changes, CancellationToken cancellationToken) =>
        store.SaveAsync(changes, cancellationToken);

    public ValueTask<bool> TryEndAsync(JobRun ended) => store.SaveAsync(new() { Runs = [ended] });

    public ValueTask<IReadOnlyList<RunClaim>> ReadClaimsAsync(CancellationToken cancellationToken) => store.ReadAsync(
        entries => entries.Scan<string>(JobKeys.OfStage(RunStage.Running))
            .Select(entry => entries.RunOf(entry.Key, isQueued: true))
            .Select(run => new RunClaim(run.Id, run.Worker!, run.Version, run.Queue!)),
        cancellationToken);

    public ValueTask<IReadOnlyList<WorkMark>> ReadMarksAsync(CancellationToken cancellationToken) => store.ReadAsync(
        entries => entries.Scan<string>(JobKeys.Marks)
            .Select(entry => JobEntries.ReadMark(entry.Key[JobKeys.Marks.Length..], entry.Value)),
        cancellationToken);

    public async ValueTask RemoveAsync(RunLine line, int kept, CancellationToken cancellationToken)
    {
        IReadOnlyList<Guid> old = await store
            .ReadAsync(entries => KeysOf(entries, line).SkipLast(kept).Select(JobKeys.IdIn), cancellationToken)
            .ConfigureAwait(false);
        foreach (Guid[] some in old.Chunk(MostRemovedAtOnce))
        {
            IReadOnlyList<JobRun> runs = await store.FindRunsAsync(some, cancellationToken).ConfigureAwait(false);
            JobRun[] removed = [.. runs.Where(run => run.Queue == line.Queue && run.Stage == line.Stage)];
            await store.SaveAsync(new() { RemovedRuns = removed }, cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<string> KeysOf(IJobEntries entries, RunLine line)
    {
        if (line.IsForWorker && entries.Get<string>(JobKeys.Marks + WorkMark.PauseOf(line.Queue)) is not null)
            return [];

        HashSet<string> except = new(line.Except, StringComparer.Ordinal);
        return line.Stages
            .SelectMany(stage => line.Keys is null || stage == RunStage.AsksForKey
                ? [JobKeys.OfLine(line.Queue, stage)]
                : line.Keys.Select(key => JobKeys.OfLine(line.Queue, stage, key)))
            .SelectMany(prefix =>
                entries.Scan<string>(prefix).TakeWhile(entry => !(JobKeys.TimeIn(entry.Key) > line.Until)))
            .Where(entry => !except.Contains(entry.Value))

            // The runs that ask for a key have no index of their keys.
            .Where(entry => !line.IsOfOpen || line.Keys!.Contains(entries.RunOf(entry.Key, isQueued: true).Key))
            .Select(entry => entry.Key);
    }
}
