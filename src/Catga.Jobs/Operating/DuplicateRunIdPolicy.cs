using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Startup;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Decides how to handle a new run whose ID is already stored.</summary>
internal sealed class DuplicateRunIdPolicy(
    IRunStore store,
    BackgroundHandlerRegistry handlers,
    CurrentRun current,
    IOptions<JobOptions> options,
    JobDefaults defaults,
    RuntimeWarnings runtimeWarnings,
    ILogger<RunChangeHandler> logger)
{
    // A caller that retries calculates its time again.
    private static readonly TimeSpan TimeOfRetry = TimeSpan.FromMinutes(1);

    private readonly WarningDeduplicator _warnings = new();

    // Before a canceled ID could be used again, a repeated call of SendAtAsync left it canceled.
    internal bool ReplacesCancelled(JobRun run)
    {
        if (run.IsDelivery)
            return false;

        bool? chosen = options.Value.ReplacesCancelled ?? (run.Queue is null ? null : true);
        if (chosen is null && !defaults.ExpectsReusedIds && _warnings.IsNew())
            JobLog.ReplacesCancelled(logger, run.Message, run.Id);
        return chosen ?? true;
    }

    /// <summary>Replaces a canceled run with a new one. Its key passes to the new run or the next one.</summary>
    internal async ValueTask<JobChanges> ReplaceAsync(JobRun stored, JobRun run, CancellationToken cancellationToken)
    {
        bool isMoved = (stored.Queue is null) != (run.Queue is null);
        bool holdsKey = !isMoved && stored.HoldsKey && stored.Key == run.Key;

        // This search would miss the changes of a transaction. There, the repair of the queue frees the next run.
        IReadOnlyList<JobRun> next = !holdsKey && !store.IsInTransaction && stored.HoldsKey
            ? await store.Queues
                .FindAsync(new(stored.Queue!, RunStage.Blocked, 1) { Keys = [stored.Key!] }, cancellationToken)
                .ConfigureAwait(false)
            : [];
        return new()
        {
            Runs =
            [
                isMoved ? run : run with { Version = stored.Version, HoldsKey = holdsKey },
                .. next.Select(ConcurrencyKeyPlanner.Unblock),
            ],
            RemovedRuns = isMoved ? [stored] : [],
        };
    }

    /// <summary>Finds the stored run that owns the ID of a new run; null if the new run can be added.</summary>
    /// <remarks>
    /// A delayed command without a queue can share its ID with a different, enqueued command. Applications may give
    /// both the ID of an order, because the two kinds have always been stored separately.
    /// </remarks>
    internal JobRun? FindOwnerOfId(IReadOnlyList<JobRun> stored, JobRun run) =>
        stored.FirstOrDefault(each => each.State != JobRunState.Cancelled && IsEqual(each, run))
        ?? stored.FirstOrDefault(each => each.Identity == run.Identity)
        ?? stored.FirstOrDefault(each => run.Queue is not null || each.State == JobRunState.Cancelled);

    /// <summary>Returns the result for a run that is not added, and warns if new work was probably intended.</summary>
    internal CatgaResult<Unit> ResolveDuplicate(JobRun stored, JobRun run)
    {
        if (run.IsDelivery)
            return Unit.Value;
        if (!IsRepeat(stored, run))
        {
            return CatgaError.Conflict(
                $"The ID {run.Id} belongs to another command of type {stored.Message}. Nothing was enqueued.");
        }

        if (FindWarning(stored, run) is not { } doubt)
            return Unit.Value;

        string problem = $"{run.Message} was not added, because its ID belongs to {doubt.Owner}";
        if (defaults.RefusesStoppingIds && IsAboutToBeFree(stored))
            return CatgaError.Conflict(problem);

        runtimeWarnings.Warn(doubt.Code, problem);
        return Unit.Value;
    }

    /// <summary>Rejects a repeat of a failed command, if the application has opted in; otherwise null.</summary>
    /// <remarks>Bulk calls skip this check, because one failed run would keep all their other commands out.</remarks>
    internal CatgaError? RefuseFailed(JobRun stored, JobRun run) =>
        options.Value.RefusesIdsOfFailedRuns && stored.State == JobRunState.Failed && !run.IsDelivery
        && IsRepeat(stored, run)
            ? new(
                RunErrorCodes.IdOfFailedRun,
                $"The run with the ID {run.Id} has failed, so nothing was enqueued. To run the command again, call "
                + "RetryRunAsync, or use a new ID.")
            : null;

    private bool IsAboutToBeFree(JobRun stored) => stored.IsStopping && options.Value.ReplacesCancelled != false;

    private (WarningCode Code, string Owner)? FindWarning(JobRun stored, JobRun run) => stored switch
    {
        _ when IsAboutToBeFree(stored) =>
            (WarningCode.IdOfStoppingRun, "a run that is being stopped. Wait until it ends, or use another ID."),
        _ when stored.Id == current.Run?.Id =>
            (WarningCode.IdOfCurrentRun, "the run of the caller itself. Give each follow-up run a new ID."),
        { Queue: not null } when run.Queue is not null && RunKeys.ContextOf(stored) != RunKeys.ContextOf(run) =>
            (WarningCode.IdWithOtherHeaders,
                "a run with different headers. If it belongs to another tenant, include the tenant in the ID."),
        _ when stored.DueAt - run.DueAt > TimeOfRetry
            || (run.StartAt == run.DueAt && run.DueAt - stored.DueAt > TimeOfRetry) =>
            (WarningCode.IdWithOtherTime, "a run that is due at another time. To reschedule, call CancelAsync first."),
        _ => null,
    };

    // With the version 1 defaults, a delayed command with the same ID and type is a duplicate, whatever it contains. A
    // name that this process does not know may be a former name of that command.
    private bool IsRepeat(JobRun stored, JobRun run) => run.Queue is null && !defaults.TreatsRunsAlike
        ? (FindName(stored) ?? run.Message) == run.Message
        : IsEqual(stored, run);

    private bool IsEqual(JobRun stored, JobRun run) =>
        (FindName(stored) ?? stored.Message, stored.Content) == (run.Message, run.Content);

    private string? FindName(JobRun stored) => handlers.Find(stored.Message)?.Target.Name;
}
