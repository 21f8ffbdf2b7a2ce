using Catga.Jobs.Planning;

namespace Catga.Jobs.Execution;

/// <summary>Lets a run of a timer continue when a later run of that timer needs its ID.</summary>
/// <remarks>
/// Without a transaction, the next run can start and set the timer again before this one ends. A waiting timer must
/// have one of the two IDs under which earlier releases look for it. So the running one is copied to another ID, in the
/// same change that overwrites it. Its worker derives that ID, and accepts the copy as its own run.
/// </remarks>
internal static class DetachedTimerRuns
{
    /// <summary>The ID suffix of a worker that accepts a copy. An earlier release would rerun the command.</summary>
    internal const string WorkerSuffix = "-2";

    /// <summary>Whether the work of a run takes effect separately from the change that ends the run.</summary>
    internal static bool LacksTransaction(JobRun run, BackgroundHandlerRegistry handlers) =>
        handlers.Find(run.Message)?.Target is { IsTransactional: false } or { NeedsOwner: true };

    internal static bool HasFiredWithoutTransaction(JobRun run, BackgroundHandlerRegistry handlers) =>
        run.BeganAt is not null && LacksTransaction(run, handlers);

    /// <summary>Whether a run is in progress or was interrupted, and can continue under another ID.</summary>
    /// <remarks>As with a recurring job, the next run replaces the retry of a failed attempt.</remarks>
    internal static bool CanDetach(JobRun run, BackgroundHandlerRegistry handlers) =>
        RunIds.IsOfTimer(run.Id) && HasFiredWithoutTransaction(run, handlers)
        && run is { State: JobRunState.Running } or { State: JobRunState.Waiting, Failures: 0 }
        && run.Worker?.EndsWith(WorkerSuffix, StringComparison.Ordinal) == true;

    /// <summary>Returns the copy as it is stored. It has the same <see cref="CurrentRun.Id"/>.</summary>
    internal static JobRun Of(JobRun run) => run with { Id = RunIds.OfWork(run), Version = 1, HasOwnId = false };

    /// <summary>Returns the forms in which the store can have a run that this worker has claimed.</summary>
    internal static JobRun[] FormsOf(JobRun run) => RunIds.IsOfTimer(run.Id) ? [run, Of(run)] : [run];

    /// <summary>Whether a run is the copy of a run that had one of these IDs.</summary>
    internal static bool IsCopy(JobRun run, IEnumerable<Guid> idsOfTimer) =>
        idsOfTimer.Any(id => RunIds.OfWork(run with { Id = id }) == run.Id);
}
