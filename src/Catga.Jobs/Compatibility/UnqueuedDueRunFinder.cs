using Catga.Jobs.Execution;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Compatibility;

/// <summary>Finds the runs without a queue that are due now or soon.</summary>
internal sealed class UnqueuedDueRunFinder(
    IRunStore store, BackgroundHandlerRegistry handlers, DueJobPlanner planner, ILogger<UnqueuedDueRunFinder> logger)
{
    private readonly List<string> _unknownCommands = [];
    private DateTimeOffset _nextDeepScan;

    /// <summary>Plans what has to begin now or soon. Jobs come before delayed commands.</summary>
    /// <param name="pass">Receives the changes, and tracks the free concurrency slots.</param>
    /// <param name="checksJobs">Whether a job can have become due since the last call.</param>
    /// <param name="cancellationToken">Canceled when this node stops leading.</param>
    internal async Task FindAsync(UnqueuedSchedulingPass pass, bool checksJobs, CancellationToken cancellationToken)
    {
        List<JobRun> waiting = await FindWaitingAsync(pass, cancellationToken).ConfigureAwait(false);
        foreach (JobRun run in waiting.Where(run => run.Job.Length > 0))
            Begin(run, pass, reservedSlots: 0);
        if (checksJobs)
            await planner.PlanAsync(pass, cancellationToken).ConfigureAwait(false);

        // Otherwise, a backlog of slow commands would make a job wait until one of them ends.
        bool reservesSlot = pass.ConcurrencyLimit > 1 && pass.BusyJobs.Count == 0
            && planner.NextInNoQueue < pass.Now + DueJobPlanner.Soon;
        foreach (JobRun run in waiting.Where(run => run.Job.Length == 0))
            Begin(run, pass, reservesSlot ? 1 : 0);
    }

    private async Task<List<JobRun>> FindWaitingAsync(UnqueuedSchedulingPass pass, CancellationToken cancellationToken)
    {
        RunSearch search =
            new() { State = JobRunState.Waiting, Queue = "", Except = [.. _unknownCommands], Max = pass.Free + 1 };
        List<JobRun> found = [.. await store.SearchAsync(search, cancellationToken).ConfigureAwait(false)];
        if (found.Count < search.Max || found[^1].StartAt > pass.Now + DueJobPlanner.Lead)
            return found;

        // Behind a backlog of one kind, runs of the other kind can be due.
        if (found.Exists(run => run.Job.Length > 0))
            found.AddRange(
                await store.SearchAsync(search with { IsOfJob = false }, cancellationToken).ConfigureAwait(false));
        if (pass.Now >= _nextDeepScan)
        {
            _nextDeepScan = pass.Now + DueJobPlanner.RecheckInterval;
            search = search with { IsOfJob = true, Until = pass.Now, Max = pass.Free + DueJobPlanner.MaxAtOnce };
            found.AddRange(await store.SearchAsync(search, cancellationToken).ConfigureAwait(false));
        }

        pass.HasToWait = true;
        return [.. found.DistinctBy(run => run.Id)];
    }

    private void Begin(JobRun run, UnqueuedSchedulingPass pass, int reservedSlots)
    {
        if (run.StartAt > pass.Now + DueJobPlanner.Lead)
        {
            pass.NextCheckAt = pass.Earlier(pass.NextCheckAt, run.StartAt);
        }
        else if (handlers.Find(run.Message) is null)
        {
            if (!_unknownCommands.Contains(run.Message))
            {
                _unknownCommands.Add(run.Message);
                JobLog.UnknownCommand(logger, run.Message);
            }

            pass.NextCheckAt = pass.Now;
        }
        else if (pass.BusyJobs.Contains(run.Job))
        {
            pass.HasToWait = true;
        }
        else if (pass.HasFreeSlot(run.StartAt, reservedSlots))
        {
            pass.Add(new() { Runs = [run] });
        }
    }
}
