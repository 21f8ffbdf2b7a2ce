using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Running;

/// <summary>Finds the jobs and the delayed commands whose time has come, or comes soon.</summary>
internal sealed class DueRuns(
    IRunStore store, DeclaredJobs declared, RunRules rules, JobOverlap overlap, ILogger<DueRuns> logger)
{
    /// <summary>How long before its time a run is stored as running, so that its command is sent on time.</summary>
    internal static readonly TimeSpan Lead = TimeSpan.FromMilliseconds(200);

    private const int MostPlannedAtOnce = 20;

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DeepLookPause = TimeSpan.FromSeconds(1);

    // What this node leaves alone stays at the front of the store, so it must look behind it.
    private readonly HashSet<string> _jobsLeftAlone = new(StringComparer.Ordinal);
    private readonly HashSet<string> _jobsNamed = new(StringComparer.Ordinal);
    private readonly List<string> _unknownCommands = [];
    private DateTimeOffset _nextDeepLook;

    /// <summary>When the next job that needs a place of the scheduler is due.</summary>
    private DateTimeOffset? _nextJob;

    /// <summary>Plans what has to begin now or soon. Jobs come before delayed commands.</summary>
    /// <param name="work">Gets the changes, and knows the free places.</param>
    /// <param name="looksAtJobs">Whether a job can have become due since the last call.</param>
    /// <param name="cancellationToken">Cancelled when this node stops leading.</param>
    internal async Task FindAsync(DueWork work, bool looksAtJobs, CancellationToken cancellationToken)
    {
        List<JobRun> waiting = await FindWaitingAsync(work, cancellationToken).ConfigureAwait(false);
        foreach (JobRun run in waiting.Where(run => run.Job.Length > 0))
            Begin(run, work, placesToLeave: 0);
        if (looksAtJobs)
            await PlanJobsAsync(work, cancellationToken).ConfigureAwait(false);

        // Otherwise, a backlog of slow commands would make a job wait until one of them ends.
        bool leavesPlace = work.Places > 1 && work.BusyJobs.Count == 0 && _nextJob < work.Now + Soon;
        foreach (JobRun run in waiting.Where(run => run.Job.Length == 0))
            Begin(run, work, leavesPlace ? 1 : 0);
    }

    private async Task<List<JobRun>> FindWaitingAsync(DueWork work, CancellationToken cancellationToken)
    {
        RunSearch search =
            new() { State = JobRunState.Waiting, Queue = "", Except = [.. _unknownCommands], Max = work.Free + 1 };
        List<JobRun> found = [.. await store.SearchAsync(search, cancellationToken).ConfigureAwait(false)];
        if (found.Count < search.Max || found[^1].StartAt > work.Now + Lead)
            return found;

        // Behind a backlog of one kind, runs of the other kind can be due.
        if (found.Exists(run => run.Job.Length > 0))
            found.AddRange(
                await store.SearchAsync(search with { IsOfJob = false }, cancellationToken).ConfigureAwait(false));
        if (work.Now >= _nextDeepLook)
        {
            _nextDeepLook = work.Now + DeepLookPause;
            search = search with { IsOfJob = true, Until = work.Now, Max = work.Free + MostPlannedAtOnce };
            found.AddRange(await store.SearchAsync(search, cancellationToken).ConfigureAwait(false));
        }

        work.HasToWait = true;
        return [.. found.DistinctBy(run => run.Id)];
    }

    private void Begin(JobRun run, DueWork work, int placesToLeave)
    {
        if (run.StartAt > work.Now + Lead)
        {
            work.Expect(run.StartAt, isJob: false);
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
        else if (work.HasPlace(run.StartAt, placesToLeave))
        {
            work.Add(new() { Runs = [run] });
        }
    }

    private async Task PlanJobsAsync(DueWork work, CancellationToken cancellationToken)
    {
        int limit = work.Places + MostPlannedAtOnce + _jobsLeftAlone.Count;
        IReadOnlyList<JobRecord> jobs = await store.FindNextJobsAsync(limit, cancellationToken).ConfigureAwait(false);
        ILookup<string, JobRun> open = await overlap
            .FindOpenAsync(jobs.Where(job => job.NextRun <= work.Now + Lead).Select(job => job.Name), cancellationToken)
            .ConfigureAwait(false);
        int before = work.Changes.Count;
        _nextJob = null;
        foreach (JobRecord job in jobs)
        {
            RunRule? queued = rules.Find(job.Message) is { IsQueued: true } rule ? rule : null;
            if (queued is null && !_jobsLeftAlone.Contains(job.Name))
                _nextJob ??= job.NextRun;
            bool isBusy = work.BusyJobs.Contains(job.Name)
                || open[job.Name].Any(run => queued is not null || run.Queue is not null);

            // The previous run of a busy job can still end in time.
            if (job.NextRun > (isBusy ? work.Now : work.Now + Lead))
                work.Expect(job.NextRun, isJob: true);
            else if (IsDeclared(job, work.Now) && ReadTiming(job, work.Now) is { } timing)
                Plan(job, timing, queued, isBusy, work);
        }

        // There can be more in the store than fits into the limit.
        if (jobs.Count == limit && jobs[^1].NextRun <= work.Now && work.Changes.Count > before)
            work.NextJob = work.Now;
    }

    private static void Plan(JobRecord job, JobTiming timing, RunRule? queued, bool isBusy, DueWork work)
    {
        if (JobPlanner.Plan(job, timing, work.Now, isBusy) is not { } plan
            || (queued is null && !isBusy && !work.HasPlace(job.NextRun!.Value, placesToLeave: 0)))
        {
            // Nobody tells this process when another one has ended the previous run.
            work.JobHasToWait = true;
            work.Expect(work.Now + DeepLookPause, isJob: true);
            return;
        }

        work.Add(queued is null ? plan : plan with { Runs = [.. plan.Runs.Select(run => queued.Enqueue(run, null))] });
        work.Expect(plan.Jobs[0].NextRun, isJob: true);
    }

    // During an upgrade, an older node can lead. It leaves the jobs of the newer nodes alone.
    private bool IsDeclared(JobRecord job, DateTimeOffset now)
    {
        // A worker plans its own jobs, so only one that stays overdue has no process.
        bool isUsual = rules.EachProcessPlansItsJobs && job.NextRun + Soon > now;
        return job.IsCreatedAtRunTime
            ? rules.Find(job.Message) is not null
                || LeaveAlone(job.Name, $"there is no handler for {job.Message}", isUsual)
            : declared.Names.Contains(job.Name)
                || LeaveAlone(job.Name, "this version of the application has no such job", isUsual);
    }

    private JobTiming? ReadTiming(JobRecord job, DateTimeOffset now)
    {
        if (!JobTiming.TryRead(job.Schedule, job.TimeZone, now, out JobTiming? timing, out string? mistake))
            LeaveAlone(job.Name, mistake);
        return timing;
    }

    private bool LeaveAlone(string name, string reason, bool isUsual = false)
    {
        _jobsLeftAlone.Add(name);
        if (!isUsual && _jobsNamed.Add(name))
            JobLog.LeftAlone(logger, name, reason);
        return false;
    }
}
