using Catga.Jobs.Planning;
using Catga.Telemetry;

namespace Catga.Jobs.Execution;

/// <summary>The planner, which turns due jobs into runs. It inserts the runs, but does not start them.</summary>
/// <remarks>It needs no lease: of two processes that plan the same time, only one can store the job.</remarks>
internal sealed class DueJobPlanner(
    IRunStore store,
    DeclaredJobs declared,
    BackgroundHandlerRegistry handlers,
    JobOverlapGuard overlap,
    WorkLogger<DueJobPlanner> logger)
{
    private const int MaxAtOnce = 100;

    /// <summary>How long before its time the scheduler stores a run, so that its command is sent on time.</summary>
    internal static readonly TimeSpan Lead = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    // Jobs that this node skips stay at the front of the store's order, so the query must read past them.
    private readonly HashSet<string> _jobsLeftAlone = new(StringComparer.Ordinal);
    private readonly HashSet<string> _jobsLogged = new(StringComparer.Ordinal);

    internal async Task PlanAsync(SchedulingPass pass, CancellationToken cancellationToken)
    {
        int limit = MaxAtOnce + _jobsLeftAlone.Count;
        IReadOnlyList<JobRecord> stored = await store.FindNextJobsAsync(limit, cancellationToken).ConfigureAwait(false);
        JobRecord[] jobs = [.. pass.IsStandby ? stored.Where(IsOwn) : stored];
        ILookup<string, JobRun> open = await overlap.FindOpenAsync(
            from job in jobs where job.NextRun is not null && !pass.IsEarly(job, isBusy: false) select job.Name,
            cancellationToken).ConfigureAwait(false);
        foreach (JobRecord job in jobs)
        {
            bool isBusy = open[job.Name].Any();
            if (pass.IsEarly(job, isBusy))
                pass.ExpectJob(job.NextRun);
            else if (ReadTiming(job, pass) is { } timing)
                Plan(job, timing, isBusy, pass);
        }

        // There can be more in the store than fits into the limit, so plan again at once.
        if (stored.Count == limit && stored[^1].NextRun <= pass.Now && pass.Changes.Count > 0)
            pass.NextJob = pass.Now;
    }

    private void Plan(JobRecord job, JobTiming timing, bool isBusy, SchedulingPass pass)
    {
        if (JobPlanner.Plan(job, timing, pass.Now, isBusy) is not { } plan)
        {
            // This process is not notified when another one ends the previous run, so it polls.
            pass.JobHasToWait = true;
            pass.ExpectJob(pass.Now + RecheckInterval);
            return;
        }

        pass.Changes.Add(plan with { Runs = [.. plan.Runs.Select(handlers.EnqueueForJob)] });
        pass.ExpectJob(plan.Jobs[0].NextRun);
    }

    private bool IsOwn(JobRecord job) => WhyNotOwn(job) is null && handlers.Find(job.Message) is not null;

    // During an upgrade, an older node can lead. It leaves the jobs of the newer nodes alone.
    private string? WhyNotOwn(JobRecord job) => job.IsCreatedAtRunTime
        ? handlers.Find(job.Message) is null ? $"there is no handler for {job.Message}" : null
        : declared.Names.Contains(job.Name) ? null : "this version of the application has no such job";

    private JobTiming? ReadTiming(JobRecord job, SchedulingPass pass)
    {
        // A worker plans its own jobs, so a job is orphaned only if it stays overdue.
        string? reason = WhyNotOwn(job);
        bool isUsual = reason is not null && job.NextRun + Soon > pass.Now;
        if (reason is null && JobTiming.TryRead(job.Schedule, job.TimeZone, pass.Now, out var timing, out reason))
            return timing;

        _jobsLeftAlone.Add(job.Name);
        if (!isUsual && !pass.IsStandby && _jobsLogged.Add(job.Name))
            JobLog.LeftAlone(logger, job.Name, reason.TrimEnd('.'));
        return null;
    }
}
