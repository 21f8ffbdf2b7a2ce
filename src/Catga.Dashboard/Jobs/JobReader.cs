using Catga.Dashboard.Lists;
using Catga.Jobs;
using Catga.Jobs.Batches;

namespace Catga.Dashboard.Jobs;

/// <summary>Reads the jobs with their last runs, and the statistics of the queues.</summary>
internal sealed class JobReader(IJobScheduler scheduler, IServiceProvider services)
{
    private const int MaxJobs = 100;
    private const int MaxFailedRuns = 50;

    public async ValueTask<CatgaResult<JobsState>> ReadAsync(CancellationToken cancellationToken)
    {
        CatgaResult<IReadOnlyList<JobRecord>> jobs = await scheduler
            .ReadJobsAsync(max: MaxJobs + 1, cancellationToken: cancellationToken).ConfigureAwait(false);
        if (!jobs.IsSuccess)
            return jobs.Error;
        CatgaResult<IReadOnlyList<JobRun>> failed =
            await scheduler.ReadFailedRunsAsync(MaxFailedRuns, cancellationToken).ConfigureAwait(false);
        if (!failed.IsSuccess)
            return failed.Error;

        Guid[] lastRuns = [.. jobs.Value.Select(job => job.LastRunId).OfType<Guid>()];
        IReadOnlyList<JobRun> runs = lastRuns.Length == 0
            ? []
            : await services.GetRequiredService<IRunStore>().FindRunsAsync(lastRuns, cancellationToken)
                .ConfigureAwait(false);
        List<JobSummary> states = [];
        foreach (JobRecord job in jobs.Value.Take(MaxJobs))
        {
            RunSummary? last = runs.Where(run => run.Id == job.LastRunId).Select(RunSummary.Of).FirstOrDefault();
            CatgaResult<IReadOnlyList<JobRun>> unended = last?.State == JobRunState.Skipped
                ? await FindUnendedAsync(job, cancellationToken).ConfigureAwait(false)
                : CatgaResult.Success<IReadOnlyList<JobRun>>([]);
            if (!unended.IsSuccess)
                return unended.Error;
            states.Add(new(job.Name, job.Message, job.Schedule, job.TimeZone, job.IsPaused, job.NextRun, last)
            {
                Tenant = job.Tenant,
                SkippedFor = unended.Value.Where(run => run.Job == job.Name).Select(RunSummary.Of).FirstOrDefault(),
            });
        }

        return new JobsState(states, [.. failed.Value.Select(RunSummary.Of)]) { HasMore = jobs.Value.Count > MaxJobs };
    }

    public async ValueTask<CatgaResult<QueuesState>> ReadQueuesAsync(CancellationToken cancellationToken)
    {
        CatgaResult<IReadOnlyList<QueueStatus>> queues =
            await scheduler.ReadQueuesAsync(cancellationToken).ConfigureAwait(false);
        if (!queues.IsSuccess)
            return queues.Error;

        // This queue is counted only while a batch is open, but an operator also needs those that have ended.
        if (queues.Value.All(queue => queue.Name != BatchRuns.Queue) && services.GetService<IRunStore>() is { } store
            && await store.Queues.FindIdsAsync(new(BatchRuns.Queue, RunStage.Remembered, 1), cancellationToken)
                .ConfigureAwait(false) is [_])
        {
            queues = queues.Value.Prepend(new() { Name = BatchRuns.Queue }).ToArray();
        }

        if (queues.Value.All(queue => queue.Retried == 0))
            return new QueuesState(queues.Value, RetriedExample: null);

        CatgaResult<IReadOnlyList<JobRun>> retried = await scheduler
            .FindRunsAsync(new() { State = JobRunState.Waiting, IsRetried = true, Max = 1 }, cancellationToken)
            .ConfigureAwait(false);
        return new QueuesState(
            queues.Value,
            retried is { IsSuccess: true, Value: [var run] }
                ? new(run.Message, MessageContentFormatter.Shorten(run.Error))
                : null);
    }

    private async Task<CatgaResult<IReadOnlyList<JobRun>>> FindUnendedAsync(
        JobRecord job, CancellationToken cancellationToken)
    {
        RunSearch search = new() { State = JobRunState.Running, Name = job.Name };
        CatgaResult<IReadOnlyList<JobRun>> running =
            await scheduler.FindRunsAsync(search, cancellationToken).ConfigureAwait(false);
        return !running.IsSuccess || running.Value.Any(run => run.Job == job.Name)
            ? running
            : await scheduler.FindRunsAsync(search with { State = JobRunState.Waiting }, cancellationToken)
                .ConfigureAwait(false);
    }
}
