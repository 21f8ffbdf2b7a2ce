using Catga.Jobs.Planning;

namespace Catga.Jobs.Migration;

/// <summary>Converts a run that has no queue. It has no clock and no store.</summary>
internal static class UnqueuedRunConverter
{
    /// <summary>Whether a queued run with the same ID is this run, stored by a repeated call or import.</summary>
    internal static bool IsRepeat(JobRun queued, JobRun run) =>
        (queued.Job, queued.Message, queued.Content) == (run.Job, run.Message, run.Content)
        && (queued.DueAt - run.DueAt).Duration() <= RunIds.TimeOfRetry;

    /// <summary>Returns the run as a new run of a queue.</summary>
    /// <param name="run">The run, which is not running.</param>
    /// <param name="queue">The queue of its handler.</param>
    /// <param name="owner">
    /// The queued run with the same ID, if any. A delayed command could share the ID of one.
    /// </param>
    /// <returns>The run, followed by the owner if that gives up its ID.</returns>
    internal static JobRun[] Convert(JobRun run, string queue, JobRun? owner)
    {
        JobRun moved = run with
        {
            Queue = queue,
            Key = run.Job.Length > 0 ? RunKeys.OfJob(queue, run.Job) : null,
            HasOwnId = run.Job.Length == 0 && !RunIdSuffix.Generated.Matches(run.Id),
            StartAt = run is { State: JobRunState.Succeeded, EndedAt: { } end } ? end : run.StartAt,
            Version = 0,
            IsMoved = true,
        };
        if (owner is null)
            return [Mark(moved, run.Id)];

        // The application can still cancel the run that waits, so that one keeps the ID.
        return run.EndedAt is null && owner is { EndedAt: not null, HoldsKey: false }
            ?
            [
                Mark(moved with { Version = owner.Version }, run.Id),
                owner with { Id = RunIds.OfMoved(run), Version = 0, IsMoved = true },
            ]
            : [Mark(moved with { Id = RunIds.OfMoved(run) }, run.Id)];
    }

    // An earlier attempt may have committed its reply without ending the run, so the next one must look for it.
    private static JobRun Mark(JobRun moved, Guid originalId) =>
        moved is { BeganAt: not null, State: JobRunState.Waiting or JobRunState.Failed }
            ? RunIds.WithOriginal(moved, originalId)
            : moved;
}
