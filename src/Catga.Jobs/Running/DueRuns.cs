using Catga.Cluster.Commands;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Running;

/// <summary>Finds the jobs and the commands whose time has come, or comes soon.</summary>
internal sealed class DueRuns(IJobStore store, DeclaredJobs declared, CommandTargets commands, ILogger<DueRuns> logger)
{
    /// <summary>How long before its time a run is stored as running, so that its command is sent on time.</summary>
    internal static readonly TimeSpan Lead = TimeSpan.FromMilliseconds(200);

    // Runs that this node leaves alone stay at the front of the store, so it must look behind them.
    private readonly HashSet<string> _leftAlone = new(StringComparer.Ordinal);

    /// <summary>Plans what has to begin now or soon.</summary>
    /// <param name="running">What this node runs already.</param>
    /// <param name="max">The maximum number of new runs; at least 1.</param>
    /// <param name="now">The current time.</param>
    /// <param name="cancellationToken">Cancelled when this node stops leading.</param>
    internal async Task<DueWork> FindAsync(
        RunningJobs running, int max, DateTimeOffset now, CancellationToken cancellationToken)
    {
        DueWork work = new();
        int limit = max + _leftAlone.Count + running.Count;
        HashSet<string> beginning = new(StringComparer.Ordinal);
        foreach (JobRun run in
            await store.FindRunsAsync(JobRunState.Waiting, limit, cancellationToken).ConfigureAwait(false))
        {
            if (run.StartAt > now + Lead)
            {
                work.Expect(run.StartAt, now);
                break;
            }

            if (!IsKnown(run.Message, run.Message))
                continue;
            if (running.IsBusy(run.Job) || (run.Job.Length > 0 && !beginning.Add(run.Job)))
                work.HasToWait = true;
            else
                work.Changes.Add(new() { Runs = [run] });
        }

        foreach (JobRecord job in await store.FindNextJobsAsync(limit, cancellationToken).ConfigureAwait(false))
        {
            bool isBusy = running.IsBusy(job.Name) || beginning.Contains(job.Name);

            // The previous run of a busy job can still end in time.
            if (job.NextRun > (isBusy ? now : now + Lead))
            {
                work.Expect(job.NextRun, now);
                continue;
            }

            if (!IsDeclared(job) || ReadTiming(job, now) is not { } timing)
                continue;
            if (JobPlanner.Plan(job, timing, now, isBusy) is { } plan)
            {
                work.Changes.Add(plan);
                work.Expect(plan.Jobs[0].NextRun, now);
            }
            else
            {
                work.HasToWait = true;
            }
        }

        // There can be more in the store than fits into the limit.
        if (work.Changes.Count >= max)
            work.Next = now;
        return work;
    }

    // During an upgrade, an older node can lead. It leaves the jobs of the newer nodes alone.
    private bool IsDeclared(JobRecord job) => job.IsCreatedAtRunTime
        ? IsKnown(job.Name, job.Message)
        : declared.Names.Contains(job.Name) || LeaveAlone(job.Name, "this version of the application has no such job");

    private bool IsKnown(string name, string message) =>
        commands.Find(message) is not null || LeaveAlone(name, $"there is no handler for {message}");

    private JobTiming? ReadTiming(JobRecord job, DateTimeOffset now)
    {
        if (!JobTiming.TryRead(job.Schedule, job.TimeZone, now, out JobTiming? timing, out string? mistake))
            LeaveAlone(job.Name, mistake);
        return timing;
    }

    private bool LeaveAlone(string name, string reason)
    {
        if (_leftAlone.Add(name))
            JobLog.LeftAlone(logger, name, reason);
        return false;
    }
}

/// <summary>What a look into the store has found.</summary>
internal sealed class DueWork
{
    /// <summary>The changes of the store that begin the runs.</summary>
    internal List<JobChanges> Changes { get; } = [];

    /// <summary>When to look again; null when nothing is planned.</summary>
    internal DateTimeOffset? Next { get; set; }

    /// <summary>Whether a run that is due has to wait for the end of another one.</summary>
    internal bool HasToWait { get; set; }

    /// <summary>Takes note of a run that does not begin now. If it is due, it waits for another one.</summary>
    internal void Expect(DateTimeOffset? time, DateTimeOffset now)
    {
        HasToWait |= time <= now;
        DateTimeOffset? look = time - DueRuns.Lead > now ? time - DueRuns.Lead : time;
        if (look > now && !(Next <= look))
            Next = look;
    }
}
