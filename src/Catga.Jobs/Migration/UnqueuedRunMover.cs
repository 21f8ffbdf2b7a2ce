using Catga.Cluster;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Migration;

/// <summary>Moves the stored runs that have no queue into the queues.</summary>
/// <remarks>
/// One change removes a page of runs and adds their replacements, so each run is always in exactly one place. A pass
/// can therefore be interrupted, or run in two processes at once. During a rolling upgrade, replicas of Preview 9 can
/// still store such runs, so the scheduler keeps looking for them.
/// </remarks>
internal sealed class UnqueuedRunMover(
    IRunStore store, BackgroundHandlerRegistry handlers, JobWriter writer, TimeProvider clock,
    ILogger<UnqueuedRunMover> logger)
{
    internal const int PageSize = 200;

    /// <summary>Moves all runs, page by page.</summary>
    /// <param name="includesRunning">True only for the scheduler, because another one may still run them.</param>
    /// <param name="cancellationToken">Canceled when the process stops.</param>
    internal async Task MoveAsync(bool includesRunning, CancellationToken cancellationToken)
    {
        int moved = 0;
        for (int max = PageSize; ;)
        {
            IReadOnlyList<JobRun> page =
                await store.FindUnqueuedRunsAsync(includesRunning, max, cancellationToken).ConfigureAwait(false);
            if (page.Count == 0)
                break;

            try
            {
                if (await TryAddAsync(page, removed: page, cancellationToken).ConfigureAwait(false))
                    (moved, max) = (moved + page.Count, int.Min(max * 2, PageSize));
            }
            catch (Exception failure) when (page.Count > 1 && IsTooLarge(failure))
            {
                max = page.Count / 2;
            }
        }

        if (moved > 0)
            JobLog.RunsMoved(logger, moved);
    }

    /// <summary>Adds runs to their queues, unless they are there already.</summary>
    /// <returns>False if nothing was stored, because another process has changed one of the runs.</returns>
    internal async Task<bool> TryAddAsync(
        IReadOnlyList<JobRun> runs, IReadOnlyList<JobRun> removed, CancellationToken cancellationToken)
    {
        Dictionary<Guid, JobRun> queued = await FindQueuedAsync(runs.Select(run => run.Id)).ConfigureAwait(false);
        JobRun[] clashing = [.. runs.Where(run => queued.ContainsKey(run.Id))];
        Dictionary<Guid, JobRun> renamed = await FindQueuedAsync(clashing.Select(RunIds.OfMoved)).ConfigureAwait(false);
        List<JobRun> added = [];
        foreach (JobRun run in runs.Where(run => !renamed.ContainsKey(RunIds.OfMoved(run))))
        {
            JobRun? owner = queued.GetValueOrDefault(run.Id);
            if (owner is null || !UnqueuedRunConverter.IsRepeat(owner, run))
                added.AddRange(await ConvertAsync(run, owner, cancellationToken).ConfigureAwait(false));
        }

        // JobWriter would resolve a conflict by dropping the new run, and still remove the old one.
        if (!await store.SaveAsync(new() { Runs = added, RemovedRuns = removed }, cancellationToken)
            .ConfigureAwait(false))
        {
            return false;
        }

        foreach (JobRun run in clashing.Where(run => added.Exists(each => each.Id == RunIds.OfMoved(run))))
            JobLog.IdWasShared(logger, run.Message, run.Id, RunIds.OfMoved(run));
        foreach (JobRun first in added.Where(run => run.EndedAt is null).DistinctBy(run => run.Queue))
            store.Announce(first.Queue!);
        return true;

        async Task<Dictionary<Guid, JobRun>> FindQueuedAsync(IEnumerable<Guid> ids) =>
            (await store.FindRunsAsync([.. ids], cancellationToken).ConfigureAwait(false))
            .Where(run => run.Queue is not null).ToDictionary(run => run.Id);
    }

    internal bool IsTooLarge(Exception failure) => store.FindRefusal(failure)?.Code == ClusterErrorCodes.TooLarge;

    private async ValueTask<IReadOnlyList<JobRun>> ConvertAsync(
        JobRun run, JobRun? owner, CancellationToken cancellationToken)
    {
        bool wasRunning = run.State == JobRunState.Running;
        if (wasRunning)
            run = JobPlanner.Repeat(run, JobPlanner.EndedInTheMiddle, JobPlanner.Round(clock.GetUtcNow()));
        JobRun[] runs = UnqueuedRunConverter.Convert(run, handlers.SettingsOf(run).Queue, owner);
        if (!wasRunning)
            return runs;

        // An interrupted run ends here if it was asked to stop, or has crashed too often.
        JobChanges ended = await writer.AddEventsAsync(new() { Runs = [runs[0]] }, cancellationToken)
            .ConfigureAwait(false);
        return [.. ended.Runs, .. runs[1..]];
    }
}
