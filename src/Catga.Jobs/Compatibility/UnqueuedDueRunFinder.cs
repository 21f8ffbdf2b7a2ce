using Catga.Jobs.Execution;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Compatibility;

/// <summary>Finds the runs without a queue that are due now or soon.</summary>
internal sealed class UnqueuedDueRunFinder(
    IRunStore store, BackgroundHandlerRegistry rules, DueJobPlanner planner, ILogger<Running.DueRuns> logger)
{
    private readonly List<string> _unknownCommands = [];
    private DateTimeOffset _nextDeepScan;

    /// <summary>Plans what has to begin now or soon. Jobs come before delayed commands.</summary>
    /// <param name="work">Receives the changes, and tracks the free concurrency slots.</param>
    /// <param name="checksJobs">Whether a job can have become due since the last call.</param>
    /// <param name="cancellationToken">Canceled when this node stops leading.</param>
    internal async Task FindAsync(UnqueuedSchedulingPass work, bool checksJobs, CancellationToken cancellationToken)
    {
        List<JobRun> waiting = await FindWaitingAsync(work, cancellationToken).ConfigureAwait(false);
        foreach (JobRun run in waiting.Where(run => run.Job.Length > 0))
            Begin(run, work, reservedSlots: 0);
        if (checksJobs)
            await planner.PlanAsync(work, cancellationToken).ConfigureAwait(false);

        // Otherwise, a backlog of slow commands would make a job wait until one of them ends.
        bool reservesSlot = work.ConcurrencyLimit > 1 && work.BusyJobs.Count == 0
            && planner.NextInNoQueue < work.Now + DueJobPlanner.Soon;
        foreach (JobRun run in waiting.Where(run => run.Job.Length == 0))
            Begin(run, work, reservesSlot ? 1 : 0);
    }

    private async Task<List<JobRun>> FindWaitingAsync(UnqueuedSchedulingPass work, CancellationToken cancellationToken)
    {
        RunSearch search =
            new() { State = JobRunState.Waiting, Queue = "", Except = [.. _unknownCommands], Max = work.Free + 1 };
        List<JobRun> found = [.. await store.SearchAsync(search, cancellationToken).ConfigureAwait(false)];
        if (found.Count < search.Max || found[^1].StartAt > work.Now + DueJobPlanner.Lead)
            return found;

        // Behind a backlog of one kind, runs of the other kind can be due.
        if (found.Exists(run => run.Job.Length > 0))
            found.AddRange(
                await store.SearchAsync(search with { IsOfJob = false }, cancellationToken).ConfigureAwait(false));
        if (work.Now >= _nextDeepScan)
        {
            _nextDeepScan = work.Now + DueJobPlanner.RecheckInterval;
            search = search with { IsOfJob = true, Until = work.Now, Max = work.Free + DueJobPlanner.MaxAtOnce };
            found.AddRange(await store.SearchAsync(search, cancellationToken).ConfigureAwait(false));
        }

        work.HasToWait = true;
        return [.. found.DistinctBy(run => run.Id)];
    }

    private void Begin(JobRun run, UnqueuedSchedulingPass work, int reservedSlots)
    {
        if (run.StartAt > work.Now + DueJobPlanner.Lead)
        {
            work.Next = work.Earlier(work.Next, run.StartAt);
        }
        else if (rules.Find(run.Message) is null)
        {
            if (!_unknownCommands.Contains(run.Message))
            {
                _unknownCommands.Add(run.Message);
                JobLog.UnknownCommand(logger, run.Message);
            }

            work.Next = work.Now;
        }
        else if (work.BusyJobs.Contains(run.Job))
        {
            work.HasToWait = true;
        }
        else if (work.HasFreeSlot(run.StartAt, reservedSlots))
        {
            work.Add(new() { Runs = [run] });
        }
    }
}
