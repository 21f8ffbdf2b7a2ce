namespace Catga.Jobs.Entries;

/// <summary>Stores jobs and runs as entries with ordered keys: in the replicated store, or in memory.</summary>
internal abstract class OrderedJobStore : IRunStore, IHandlerDescriptorStore
{
    public abstract bool IsInTransaction { get; }

    public virtual TimeSpan ReplyWindow => TimeSpan.Zero;

    public virtual IHandlerDescriptorStore? Handlers => this;

    public IQueueStore Queues => field ??= new OrderedQueueStore(this);

    public ValueTask<IReadOnlyList<JobRecord>> ReadJobsAsync(
        string? after, int max, CancellationToken cancellationToken = default) => ReadAsync(
            entries => entries.Scan<JobRecord>(JobKeys.Jobs, after is null ? null : JobKeys.Jobs + after)
                .Take(max).Select(entry => entry.Value),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindJobsAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken = default) => ReadAsync(
            entries => names.Distinct(StringComparer.Ordinal)
                .Select(name => entries.Get<JobRecord>(JobKeys.Jobs + name)).OfType<JobRecord>(),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindNextJobsAsync(
        int max, CancellationToken cancellationToken = default) => ReadAsync(
            entries => entries.Scan<string>(JobKeys.NextJobs).Take(max)
                .Select(entry => entries.Get<JobRecord>(JobKeys.Jobs + entry.Value)!),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        IReadOnlyCollection<Guid> ids, CancellationToken cancellationToken = default) =>
        ReadAsync(entries => ids.Distinct().SelectMany(entries.FindRuns), cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        JobRunState state, int max, CancellationToken cancellationToken = default) => ReadAsync(
            entries => Search(entries, new() { State = state, Max = max }, isNewestFirst: false)
                .OrderBy(run => run.StartAt).Take(max),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> ReadHistoryAsync(
        string job, int max, DateTimeOffset? until = null, CancellationToken cancellationToken = default) => ReadAsync(
            entries => History(entries, job, until, isQueued: true).Take(max), cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> SearchAsync(RunSearch search, CancellationToken cancellationToken) =>
        ReadAsync(entries => search.Page(Search(entries, search, search.IsNewestFirst)), cancellationToken);

    public ValueTask<IReadOnlyList<RunCount>> CountAsync(DateTimeOffset now, CancellationToken cancellationToken) =>
        ReadAsync(
            entries => RunCount.Sum(RunCount.States.SelectMany(state => Count(entries, state, now))),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindUnqueuedRunsAsync(
        bool includesRunning, int max, CancellationToken cancellationToken) => ReadAsync(
            entries => entries.Scan<string>(JobKeys.UnqueuedRuns)
                .Select(entry => entries.RunOf(entry.Key, isQueued: false))
                .Where(run => includesRunning || run.State != JobRunState.Running).Take(max),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindOpenRunsAsync(string[] jobs, CancellationToken cancellationToken) =>
        ReadAsync(
            entries => jobs
                .SelectMany(job => History(entries, job, until: null, isQueued: false)
                    .Concat(History(entries, job, until: null, isQueued: true)))
                .Where(run => run.EndedAt is null),
            cancellationToken);

    public async Task<IReadOnlyList<string>> ExchangeAsync(
        IReadOnlyList<string> added, IReadOnlyList<string> removed, CancellationToken cancellationToken)
    {
        JobChanges changes =
            new() { Handlers = [.. added.Select(entry => (entry, true)), .. removed.Select(entry => (entry, false))] };
        for (bool isSaved = changes.Handlers.Count == 0; !isSaved;)
            isSaved = await SaveAsync(changes, cancellationToken).ConfigureAwait(false);
        return await ReadAsync(
            entries => entries.Scan<string>(JobKeys.Handlers).Select(entry => entry.Value), cancellationToken)
            .ConfigureAwait(false);
    }

    public abstract ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default);

    public abstract void Announce(string queue);

    public virtual void AfterTransaction(Action action) => action();

    public virtual CatgaError? FindRefusal(Exception failure) => null;

    /// <summary>Reads from one snapshot, or in the caller's transaction.</summary>
    internal abstract ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken);

    /// <summary>Reads outside the transaction of the caller, so that other writers cause no conflict for it.</summary>
    internal virtual ValueTask<IReadOnlyList<T>> ReadCommittedAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken) =>
        ReadAsync(query, cancellationToken);

    /// <summary>Checks a condition in the caller's transaction, whose commit depends on it only if it holds.</summary>
    internal virtual bool HoldsInTransaction(Func<IOrderedKeyValueView, bool> condition) => false;

    private static IEnumerable<JobRun> History(
        IOrderedKeyValueView entries, string job, DateTimeOffset? until, bool isQueued)
    {
        string prefix = JobKeys.OfHistory(job, isQueued);
        return entries.Scan<string>(prefix, until is { } last ? prefix + JobKeys.OfDue(last) : null)
            .Select(entry => entries.RunOf(entry.Key, isQueued));
    }

    private static IEnumerable<JobRun> Search(IOrderedKeyValueView entries, RunSearch search, bool isNewestFirst)
    {
        JobRunState state = search.State!.Value;
        IEnumerable<JobRun> Find(bool isRetried)
        {
            IEnumerable<string> keys = entries.Scan<string>(JobKeys.OfQueuedState(state, isRetried))
                .TakeWhile(entry => !(JobKeys.TimeIn(entry.Key) > search.Until))
                .Where(entry => search.Queue is null || search.Queue == entry.Value.TrimStart('!'))
                .Select(entry => entry.Key);
            return (isNewestFirst ? keys.Reverse() : keys)
                .Select(key => entries.RunOf(key)).Where(search.Matches).Take(search.Reach)
                .Select(run => search.OmitsContent ? run with { Content = "", StackTrace = null } : run);
        }

        IEnumerable<JobRun> found = search.IsRetried == true ? [] : Find(isRetried: false);
        return search is { IsRetried: not false, State: JobRunState.Waiting }
            ? found.Concat(Find(isRetried: true))
            : found;
    }

    private static IEnumerable<RunCount> Count(IOrderedKeyValueView entries, JobRunState state, DateTimeOffset now)
    {
        foreach (bool isRetried in state == JobRunState.Waiting ? [false, true] : (bool[])[false])
        {
            foreach ((string key, string queue) in entries.Scan<string>(JobKeys.OfQueuedState(state, isRetried)))
                yield return new(
                    queue.TrimStart('!'), state, isRetried, queue[0] == '!', JobKeys.TimeIn(key) <= now, 1);
        }
    }
}
