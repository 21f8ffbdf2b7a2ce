using Catga.Jobs.Planning;
using Catga.Startup;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Queues;

/// <summary>Finds the jobs that a replica has planned while its clock was ahead, and lets them continue.</summary>
/// <remarks>
/// The clock of this process can be wrong too. So a job is rewound only to due times that a missed run proves were
/// skipped. Later due times that have already run keep their runs, whose IDs prevent a second one.
/// </remarks>
internal sealed class ClockSkewRepair(IRunStore store, ILogger<ClockSkewRepair> logger)
{
    private const int PageSize = 200;
    private const int MaxHistoryRuns = 1_000;

    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    private string? _cursor;

    /// <summary>Checks the next page of jobs, and returns a problem description for those it cannot repair.</summary>
    internal async Task<string?> CheckAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRecord> jobs =
            await store.ReadJobsAsync(_cursor, PageSize, cancellationToken).ConfigureAwait(false);
        _cursor = jobs.Count == PageSize ? jobs[^1].Name : null;
        List<string> standing = [];
        foreach (JobRecord job in jobs)
        {
            if (job.NextRun is { } planned && planned > now + Tolerance
                && JobTiming.TryRead(job.Schedule, job.TimeZone, now, out JobTiming? timing, out _)
                && timing.NextBefore(now + Tolerance, planned) < planned
                && !await TryRepairAsync(job, timing.NextBefore(now, planned)!.Value, now, cancellationToken)
                    .ConfigureAwait(false))
            {
                standing.Add(job.Name);
            }
        }

        return standing.Count == 0
            ? null
            : $"The next run of these jobs is later than their schedule: {StartupReport.List(standing)}. Check the "
                + "clocks of all replicas. Then pause and resume each job.";
    }

    private async Task<bool> TryRepairAsync(
        JobRecord job, DateTimeOffset next, DateTimeOffset now, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> history =
            await store.ReadHistoryAsync(job.Name, MaxHistoryRuns, until: null, cancellationToken)
                .ConfigureAwait(false);
        JobRun[] future = [.. history.TakeWhile(run => run.DueAt > now)];
        if (history.Take(future.Length + 1).LastOrDefault(run => run.State == JobRunState.Missed) is not { } gap)
        {
            // If the due times have only run early, none is skipped.
            return future.Length > 0;
        }

        // A run that waits for a later time would make the job skip all runs until then.
        next = gap.DueAt > now ? gap.DueAt : next;
        JobChanges repair = new()
        {
            Jobs = [job with { NextRun = next }],
            RemovedRuns =
            [
                .. future.Where(run => run.DueAt >= next && run is
                    { State: JobRunState.Missed or JobRunState.Skipped } or { State: JobRunState.Waiting, Starts: 0 }),
            ],
        };
        if (await store.SaveAsync(repair, cancellationToken).ConfigureAwait(false))
        {
            JobLog.ClockWasAhead(logger, job.Name, job.NextRun!.Value, next);
            store.Announce("");
        }

        return true;
    }
}
