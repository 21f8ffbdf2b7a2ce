using Catga.Background;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Execution;

/// <summary>Prevents overlapping runs of a job after a deployment has moved it to another queue.</summary>
internal sealed class JobOverlapGuard(IRunStore store, RunCompleter completer)
{
    /// <summary>Finds the runs that wait or run, by their jobs.</summary>
    internal async Task<ILookup<string, JobRun>> FindOpenAsync(
        IEnumerable<string> jobs, CancellationToken cancellationToken)
    {
        string[] names = [.. jobs.Where(job => job.Length > 0).Distinct(StringComparer.Ordinal)];
        IReadOnlyList<JobRun> open =
            names.Length == 0 ? [] : await store.FindOpenRunsAsync(names, cancellationToken).ConfigureAwait(false);
        return open.ToLookup(run => run.Job, StringComparer.Ordinal);
    }

    /// <summary>Releases the runs whose job is running elsewhere, and returns the others.</summary>
    /// <remarks>Each process checks after it has stored its own run, so of two, at least one sees the other.</remarks>
    internal async Task<IReadOnlyList<JobRun>> KeepAsync(
        IReadOnlyList<JobRun> taken, CancellationToken cancellationToken)
    {
        if (taken.All(run => run.Job.Length == 0))
            return taken;

        ILookup<string, JobRun> open =
            await FindOpenAsync(taken.Select(run => run.Job), cancellationToken).ConfigureAwait(false);
        ILookup<bool, JobRun> overlaps =
            taken.ToLookup(run => open[run.Job].Any(other => other.State == JobRunState.Running && other.Id != run.Id));
        await completer.SaveAsync(
            [.. overlaps[true].Select(run => new AttemptOutcome(run, AttemptOutcomeKind.Postponed))],
            mustRead: false,
            cancellationToken).ConfigureAwait(false);
        return [.. overlaps[false]];
    }
}
