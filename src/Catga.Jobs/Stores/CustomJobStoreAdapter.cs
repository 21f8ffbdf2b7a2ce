namespace Catga.Jobs.Stores;

/// <summary>Adapts a custom job store, which implements only the public methods, for the scheduler.</summary>
internal sealed class CustomJobStoreAdapter(IJobStore store, JobSignals signals) : IRunStore
{
    private const int MaxCounted = 1_000;

    public bool IsInTransaction => store.IsInTransaction;

    public string WhyNoQueues =>
        $"The application has a custom IJobStore, {store.GetType().Name}, which does not support queues. Use the "
        + "database store or the replicated store.";

    public IHandlerDescriptorStore? Handlers => null;

    public IQueueStore Queues => throw new InvalidOperationException(WhyNoQueues);

    public ValueTask<IReadOnlyList<JobRecord>> ReadJobsAsync(
        string? after, int max, CancellationToken cancellationToken = default) =>
        store.ReadJobsAsync(after, max, cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindJobsAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken = default) =>
        store.FindJobsAsync(names, cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindNextJobsAsync(
        int max, CancellationToken cancellationToken = default) => store.FindNextJobsAsync(max, cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        IReadOnlyCollection<Guid> ids, CancellationToken cancellationToken = default) =>
        store.FindRunsAsync(ids, cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        JobRunState state, int max, CancellationToken cancellationToken = default) =>
        store.FindRunsAsync(state, max, cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> ReadHistoryAsync(
        string job, int max, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
        store.ReadHistoryAsync(job, max, until, cancellationToken);

    public ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default) =>
        store.SaveAsync(changes, cancellationToken);

    public async ValueTask<IReadOnlyList<JobRun>> SearchAsync(RunSearch search, CancellationToken cancellationToken)
    {
        int least = search.IsNewestFirst ? int.MaxValue : search.Reach;
        for (int max = least; ; max = (int)long.Min(4L * max, int.MaxValue))
        {
            IReadOnlyList<JobRun> first =
                await store.FindRunsAsync(search.State!.Value, max, cancellationToken).ConfigureAwait(false);
            IReadOnlyList<JobRun> page = search.Page(first.Where(search.Matches));
            if (page.Count == search.Max || first.Count < max || first[^1].StartAt > search.Until)
                return page;
        }
    }

    public async ValueTask<IReadOnlyList<RunCount>> CountAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<JobRun> runs = [];
        foreach (JobRunState state in RunCount.States)
            runs.AddRange(await store.FindRunsAsync(state, MaxCounted, cancellationToken).ConfigureAwait(false));
        return RunCount.Sum(runs.Select(run => RunCount.Of(run, now)));
    }

    public bool CanEndInTransaction(JobRun run) => false;

    public ValueTask<IReadOnlyList<JobRun>> FindOpenRunsAsync(string[] jobs, CancellationToken cancellationToken) =>
        throw new InvalidOperationException(WhyNoQueues);

    public void Announce(string queue) => signals.Wake(queue);
}
