using Catga.Jobs.Execution;
using Catga.Startup;

namespace Catga.Jobs.Queues;

/// <summary>Detects jobs that this process declares, but that the scheduler in another process does not run.</summary>
internal sealed class DeclaredJobMonitor(IRunStore store, DeclaredJobs declared)
{
    private const int MaxMonitoredJobs = 200;

    // About five minutes. During an update, an old process can have the scheduler for a while.
    private const int MaxLateChecks = 20;

    private Dictionary<(string Name, DateTimeOffset? Due), int> _late = [];

    /// <summary>Compares the jobs with the previous check, and describes those that are stuck.</summary>
    internal async Task<string?> CheckAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        string[] names = [.. declared.Names.Take(MaxMonitoredJobs)];
        if (names.Length == 0)
            return null;

        IReadOnlyList<JobRecord> stored = await store.FindJobsAsync(names, cancellationToken).ConfigureAwait(false);
        IEnumerable<(string Name, DateTimeOffset? Due)> late =
        [
            .. names.Except(stored.Select(job => job.Name), StringComparer.Ordinal)
                .Select(name => (name, (DateTimeOffset?)null)),
            .. stored.Where(job => job is { IsPaused: false, RunsAllMissed: false } && job.NextRun < now)
                .Select(job => (job.Name, job.NextRun)),
        ];
        _late = late.ToDictionary(job => job, job => _late.GetValueOrDefault(job) + 1);
        string[] standing = [.. _late.Where(job => job.Value > MaxLateChecks).Select(job => job.Key.Name)];
        return standing.Length == 0
            ? null
            : $"This process declares jobs that no process runs: {StartupReport.List(standing)}. Any process can "
                + "become the scheduler, so all processes must declare the same jobs.";
    }
}
