using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;

namespace Catga.Jobs.Operating;

/// <summary>Reads jobs, runs and queues, in a process that can use the store.</summary>
internal sealed class RunReader(
    IRunStore store, QueueStatusReader statusReader, ActiveRuns activeRuns, DeclaredJobs declared,
    RunningProcessRegistry processes)
    : IRequestHandler<ReadJobs, IReadOnlyList<JobRecord>>, IRequestHandler<ReadRuns, IReadOnlyList<JobRun>>,
        IRequestHandler<SearchRuns, IReadOnlyList<JobRun>>, IRequestHandler<ReadQueues, IReadOnlyList<QueueStatus>>,
        IRequestHandler<ReadOutcomes, IReadOnlyList<RunOutcome>>
{
    public async ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> HandleAsync(
        ReadJobs request, CancellationToken cancellationToken)
    {
        // A job that no running process declares cannot run. It keeps its stored time, because a rollback may follow.
        List<JobRecord> jobs = [];
        foreach (JobRecord job in
            await store.ReadJobsAsync(request.After, request.Max, cancellationToken).ConfigureAwait(false))
        {
            bool canRun = job.IsCreatedAtRunTime || declared.Names.Contains(job.Name)
                || await processes.HaveJobAsync(job.Name, cancellationToken).ConfigureAwait(false);
            jobs.Add(canRun ? job : job with { NextRun = null });
        }

        return jobs;
    }

    public async ValueTask<CatgaResult<IReadOnlyList<JobRun>>> HandleAsync(
        ReadRuns request, CancellationToken cancellationToken) =>
        CatgaResult.Success(WithoutResults(request.Job is { } job
            ? await store.ReadHistoryAsync(job, request.Max, cancellationToken: cancellationToken)
                .ConfigureAwait(false)
            : await store.FindRunsAsync(JobRunState.Failed, request.Max, cancellationToken).ConfigureAwait(false)));

    public async ValueTask<CatgaResult<IReadOnlyList<RunOutcome>>> HandleAsync(
        ReadOutcomes request, CancellationToken cancellationToken)
    {
        ILookup<Guid, JobRun> runs =
            (await store.FindRunsAsync(request.Ids, cancellationToken).ConfigureAwait(false)).ToLookup(run => run.Id);
        return CatgaResult.Success<IReadOnlyList<RunOutcome>>(
        [
            .. from id in request.Ids
               let run = runs[id].FirstOrDefault()
               let shown = request.WithResults ? run : null
               select new RunOutcome(id, run?.State, run?.Queue, shown?.Error, shown?.Result),
        ]);
    }

    public async ValueTask<CatgaResult<IReadOnlyList<QueueStatus>>> HandleAsync(
        ReadQueues request, CancellationToken cancellationToken) =>
        CatgaResult.Success(await statusReader.ReadAsync(cancellationToken).ConfigureAwait(false));

    public async ValueTask<CatgaResult<IReadOnlyList<JobRun>>> HandleAsync(
        SearchRuns request, CancellationToken cancellationToken) => await ShowAsync(
            await FindAsync(store, request.Search, cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Returns runs as applications see them: with their progress, and without their results.</summary>
    internal async Task<CatgaResult<IReadOnlyList<JobRun>>> ShowAsync(
        IReadOnlyList<JobRun> found, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> runs = WithoutResults(found);
        if (runs.All(run => run.State != JobRunState.Running))
            return CatgaResult.Success(runs);

        Dictionary<Guid, RunProgress> progress = await ReadProgressAsync(cancellationToken).ConfigureAwait(false);
        return CatgaResult.Success<IReadOnlyList<JobRun>>(
            [
                .. runs.Select(
                    run => run.State == JobRunState.Running
                        ? run with { Progress = progress.GetValueOrDefault(run.Id) }
                        : run),
            ]);
    }

    internal static async Task<IReadOnlyList<JobRun>> FindAsync(
        IRunStore store, RunSearch search, CancellationToken cancellationToken)
    {
        if (search.Id is { } id)
            return search.Page(
                (await store.FindRunsAsync([id], cancellationToken).ConfigureAwait(false)).Where(search.Matches));

        // The runs before a later page may not fit in memory.
        if (search is { Skip: > 0, OmitsContent: false })
        {
            IReadOnlyList<JobRun> page =
                await FindAsync(store, search with { OmitsContent = true }, cancellationToken).ConfigureAwait(false);
            IReadOnlyList<JobRun> whole =
                await store.FindRunsAsync([.. page.Select(run => run.Id)], cancellationToken).ConfigureAwait(false);
            return [.. page.Join(whole, run => run.Id, run => run.Id, (_, run) => run)];
        }

        if (search.State is not null)
            return await store.SearchAsync(search, cancellationToken).ConfigureAwait(false);

        List<JobRun> found = [];
        foreach (JobRunState state in Enum.GetValues<JobRunState>())
        {
            RunSearch part = search with { State = state, Skip = 0, Max = search.Reach, IsPart = true };
            found.AddRange(await store.SearchAsync(part, cancellationToken).ConfigureAwait(false));
        }

        // A run may have changed its state between two reads, so keep its newest version.
        return search.Page(found.OrderByDescending(run => run.Version).DistinctBy(run => run.Id));
    }

    private static IReadOnlyList<JobRun> WithoutResults(IReadOnlyList<JobRun> runs) =>
        [.. runs.Select(run => run.WithHidden(result: null, notes: null))];

    private async Task<Dictionary<Guid, RunProgress>> ReadProgressAsync(CancellationToken cancellationToken)
    {
        Dictionary<Guid, RunProgress> progress = [];
        IReadOnlyList<CoordinationRecord> records =
            await store.Queues.ReadCoordinationRecordsAsync(cancellationToken).ConfigureAwait(false);
        foreach ((Guid id, RunProgress reported) in records.SelectMany(CoordinationRecordExtensions.ReadProgress))
            progress[id] = reported;
        foreach (ActiveRun own in activeRuns.All.Where(each => each.Progress is not null))
            progress[own.Run.Id] = own.Progress!;
        return progress;
    }
}
