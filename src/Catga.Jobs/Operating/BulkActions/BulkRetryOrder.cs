namespace Catga.Jobs.Operating;

/// <summary>The failed runs of a bulk retry, in the order in which they were enqueued.</summary>
/// <remarks>A key goes to the run with the earliest start time, so each run with a key gets a distinct one.</remarks>
internal sealed class BulkRetryOrder
{
    private const int PageSize = 500;

    private readonly Dictionary<Guid, DateTimeOffset> _starts;

    // The runs of a key end in their order, which decides between those that were enqueued at the same time.
    internal BulkRetryOrder(IEnumerable<JobRun> failed, DateTimeOffset now)
    {
        Runs = [.. failed.OrderBy(run => run.DueAt).ThenBy(run => run.EndedAt).ThenBy(run => run.StartAt)];
        _starts = Runs.Where(run => run.Key is not null).Reverse().Index()
            .ToDictionary(each => each.Item.Id, each => now - TimeSpan.FromMicroseconds(each.Index));
    }

    /// <summary>The batch of which the runs are items; null if the search has none.</summary>
    internal JobRun? Batch { get; init; }

    /// <summary>The runs without their content, which may not fit in memory.</summary>
    internal JobRun[] Runs { get; }

    /// <summary>The runs that have not returned their key yet, each with the first run of that key.</summary>
    internal IEnumerable<(JobRun Holder, JobRun First)> Holders =>
        from run in Runs
        where run.Key is not null
        group run by (run.Queue, run.Key) into line
        from holder in line
        where holder.HoldsKey
        select (holder, line.First());

    internal static JobRun Outline(JobRun run) =>
        run with { Content = "", Headers = null, Error = null, StackTrace = null };

    /// <summary>Finds all runs that match, because a search returns the newest first.</summary>
    internal static async Task<IEnumerable<JobRun>> FindAsync(
        IRunStore store, RunSearch search, Func<JobRun, bool> mayRetry, CancellationToken cancellationToken)
    {
        Dictionary<Guid, JobRun> all = [];
        for (search = search with { Skip = 0, Max = PageSize }; ;)
        {
            IReadOnlyList<JobRun> page =
                await RunReader.FindAsync(store, search, cancellationToken).ConfigureAwait(false);
            foreach (JobRun run in page.Where(mayRetry))
                all[run.Id] = Outline(run);
            if (page.Count < search.Max)
                return all.Values;

            // More than a page of runs can have the same time, so enlarge a page that makes no progress.
            DateTimeOffset oldest = page[^1].StartAt;
            search = search with { Until = oldest, Max = oldest == search.Until ? search.Max * 2 : PageSize };
        }
    }

    /// <summary>Reads runs completely, in the same order. Omits those whose state has changed.</summary>
    internal static async Task<JobRun[]> LoadAsync(IRunStore store, JobRun[] runs, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> stored = await store
            .FindRunsAsync([.. runs.Select(run => run.Id).Distinct()], cancellationToken).ConfigureAwait(false);
        return
        [
            .. from run in runs
               join current in stored on run.Id equals current.Id
               where current.State == run.State
               select current,
        ];
    }

    /// <summary>Returns the start time of a run; null if it has no key.</summary>
    internal DateTimeOffset? StartOf(JobRun run) =>
        _starts.TryGetValue(run.Id, out DateTimeOffset start) ? start : null;
}
