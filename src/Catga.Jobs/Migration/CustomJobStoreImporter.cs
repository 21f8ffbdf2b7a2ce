using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Migration;

/// <summary>Moves the jobs and runs of the application's own <see cref="IJobStore"/> into Catga's store.</summary>
/// <remarks>A record is removed only after its copy is stored, so an interrupted import can be repeated.</remarks>
internal sealed class CustomJobStoreImporter(
    IRunStore store, UnqueuedRunMover mover, ILogger<CustomJobStoreImporter> logger, IJobStore? custom = null)
{
    internal async Task ImportAsync(CancellationToken cancellationToken)
    {
        if (custom is null)
            return;

        int jobs = await ImportJobsAsync(custom, cancellationToken).ConfigureAwait(false);
        int runs = 0;
        foreach (JobRunState state in Enum.GetValues<JobRunState>())
            runs += await ImportRunsAsync(custom, state, cancellationToken).ConfigureAwait(false);
        JobLog.StoreImported(logger, jobs, runs, custom.GetType().Name);
    }

    // The custom store knows whether a job is paused, so its record replaces one that this release has declared.
    private async Task<int> ImportJobsAsync(IJobStore source, CancellationToken cancellationToken)
    {
        int imported = 0;
        while (await source.ReadJobsAsync(after: null, max: 1, cancellationToken).ConfigureAwait(false) is [var job])
        {
            IReadOnlyList<JobRecord> stored =
                await store.FindJobsAsync([job.Name], cancellationToken).ConfigureAwait(false);
            JobRecord copy = job with { Version = stored is [var own] ? own.Version : 0 };
            if (await store.SaveAsync(new() { Jobs = [copy] }, cancellationToken).ConfigureAwait(false)
                && await source.SaveAsync(new() { RemovedJobs = [job] }, cancellationToken).ConfigureAwait(false))
            {
                imported++;
            }
        }

        return imported;
    }

    private async Task<int> ImportRunsAsync(IJobStore source, JobRunState state, CancellationToken cancellationToken)
    {
        for ((int max, int imported) = (UnqueuedRunMover.PageSize, 0); ;)
        {
            IReadOnlyList<JobRun> page =
                await source.FindRunsAsync(state, max, cancellationToken).ConfigureAwait(false);
            if (page.Count == 0)
                return imported;

            try
            {
                if (await mover.TryAddAsync(page, removed: [], cancellationToken).ConfigureAwait(false)
                    && await source.SaveAsync(new() { RemovedRuns = page }, cancellationToken).ConfigureAwait(false))
                {
                    imported += page.Count;
                }
            }
            catch (Exception failure) when (page.Count > 1 && mover.IsTooLarge(failure))
            {
                max = page.Count / 2;
            }
        }
    }
}
