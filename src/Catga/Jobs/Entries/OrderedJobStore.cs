namespace Catga.Jobs.Entries;

/// <summary>Stores jobs and runs as entries with ordered keys: in the replicated store, or in memory.</summary>
internal abstract class OrderedJobStore : IRunStore, IHandlerDescriptorStore
{
    private const int LargeCommand = 16 * 1024;

    // Identifying a retried run requires reading it. Backoffs are rarely this long, so later runs are not read.
    private static readonly TimeSpan LongBackoff = TimeSpan.FromHours(12);

    public abstract bool IsInTransaction { get; }

    public string? WhyNoQueues => null;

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
            entries => History(entries, job, until, isQueued: false).Take(max)
                .Concat(History(entries, job, until, isQueued: true).Take(max))
                .OrderByDescending(run => run.DueAt).Take(max),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> SearchAsync(RunSearch search, CancellationToken cancellationToken) =>
        ReadAsync(entries => search.Page(Search(entries, search, search.IsNewestFirst)), cancellationToken);

    public ValueTask<IReadOnlyList<RunCount>> CountAsync(DateTimeOffset now, CancellationToken cancellationToken) =>
        ReadAsync(
            entries => RunCount.Sum(RunCount.States.SelectMany(state => Count(entries, state, now))),
            cancellationToken);

    // Completing a run rewrites its command, which must not use up the size limit of the handler's transaction.
    public bool CanEndInTransaction(JobRun run) => run.Content.Length < LargeCommand;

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
        IEnumerable<JobRun> Find(string prefix, bool isQueued)
        {
            IEnumerable<string> keys = entries.Scan<string>(prefix)
                .TakeWhile(entry => !(JobKeys.TimeIn(entry.Key) > search.Until))
                .Where(entry => !isQueued || search.Queue is null || search.Queue == entry.Value.TrimStart('!'))
                .Select(entry => entry.Key);
            return (isNewestFirst ? keys.Reverse() : keys)
                .Select(key => entries.RunOf(key, isQueued)).Where(search.Matches).Take(search.Reach);
        }

        IEnumerable<JobRun> found = string.IsNullOrEmpty(search.Queue) ? Find(JobKeys.OfState(state), false) : [];
        if (search is { Queue: not "", IsRetried: not true })
            found = found.Concat(Find(JobKeys.OfQueuedState(state, isRetried: false), isQueued: true));
        if (search is { Queue: not "", IsRetried: not false, State: JobRunState.Waiting })
            found = found.Concat(Find(JobKeys.OfQueuedState(state, isRetried: true), isQueued: true));
        return found;
    }

    private static IEnumerable<RunCount> Count(IOrderedKeyValueView entries, JobRunState state, DateTimeOffset now)
    {
        foreach ((string key, _) in entries.Scan<string>(JobKeys.OfState(state)))
        {
            bool isRetried = state == JobRunState.Waiting && JobKeys.TimeIn(key) - now < LongBackoff
                && entries.RunOf(key, isQueued: false).IsRetried;
            yield return new("", state, isRetried, IsBlocked: false, JobKeys.TimeIn(key) <= now, 1);
        }

        foreach (bool isRetried in state == JobRunState.Waiting ? [false, true] : (bool[])[false])
        {
            foreach ((string key, string queue) in entries.Scan<string>(JobKeys.OfQueuedState(state, isRetried)))
                yield return new(
                    queue.TrimStart('!'), state, isRetried, queue[0] == '!', JobKeys.TimeIn(key) <= now, 1);
        }
    }
}
