using Catga.Background;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Execution;

/// <summary>Stores the outcomes of attempts, unless their runs now belong to another process.</summary>
internal sealed class RunCompleter(
    IRunStore store, JobWriter writer, BackgroundHandlerRegistry handlers, TimeProvider clock)
{
    /// <summary>Plans the changes, as if nobody had changed the runs since they began.</summary>
    internal async Task<JobChanges[]> PlanAsync(
        IReadOnlyList<AttemptOutcome> ended, CancellationToken cancellationToken)
    {
        string[] failed =
        [
            .. ended.Where(outcome => outcome is { End: not AttemptOutcomeKind.Succeeded, Run.Job.Length: > 0 })
                .Select(outcome => outcome.Run.Job),
        ];
        Dictionary<string, JobRecord> jobs = failed.Length == 0
            ? []
            : (await store.FindJobsAsync(failed, cancellationToken).ConfigureAwait(false))
                .ToDictionary(job => job.Name, StringComparer.Ordinal);
        DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
        return
        [
            .. from outcome in ended
               let job = jobs.GetValueOrDefault(outcome.Run.Job)
               let run = JobPlanner.End(outcome, job, handlers.PolicyOf(outcome.Run), now)
               let isRemoved = outcome.Run.Job.Length > 0 && job is null && run.State == JobRunState.Waiting
               select new JobChanges { Runs = [isRemoved ? JobPlanner.Cancel(run, now) : run] },
        ];
    }

    /// <summary>Stores outcomes, and retries after a version conflict.</summary>
    /// <param name="ended">The outcomes.</param>
    /// <param name="mustRead">Whether the runs of the outcomes are incomplete, or known to be out of date.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task SaveAsync(
        IReadOnlyList<AttemptOutcome> ended, bool mustRead, CancellationToken cancellationToken)
    {
        for (; ended.Count > 0; mustRead = true)
        {
            if (mustRead)
                ended = await ReadAgainAsync(ended, cancellationToken).ConfigureAwait(false);
            JobChanges[] changes = await PlanAsync(ended, cancellationToken).ConfigureAwait(false);
            ended = UnsavedOutcomes(ended, await writer.SaveAsync(changes, cancellationToken).ConfigureAwait(false));
        }
    }

    internal static AttemptOutcome[] UnsavedOutcomes(IEnumerable<AttemptOutcome> ended, IEnumerable<JobRun> saved) =>
        [.. ended.ExceptBy(saved.Select(run => (run.Id, run.Version - 1)), each => (each.Run.Id, each.Run.Version))];

    internal static bool IsUnsaved(AttemptOutcome outcome) => outcome.End != AttemptOutcomeKind.Committed;

    // A request to stop is the only change that leaves a run with its worker.
    internal static bool IsSameAttempt(JobRun begun, JobRun stored) =>
        stored.Id == begun.Id && stored.State == JobRunState.Running && stored.Worker == begun.Worker
        && (stored.Version == begun.Version || (stored.IsStopping && stored.Version == begun.Version + 1));

    private async Task<AttemptOutcome[]> ReadAgainAsync(
        IReadOnlyList<AttemptOutcome> ended, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> stored = await store
            .FindRunsAsync([.. ended.Select(outcome => outcome.Run.Id)], cancellationToken).ConfigureAwait(false);
        return
        [
            .. from outcome in ended
               join run in stored on outcome.Run.Id equals run.Id
               where IsSameAttempt(outcome.Run, run)
               select outcome with { Run = run },
        ];
    }
}
