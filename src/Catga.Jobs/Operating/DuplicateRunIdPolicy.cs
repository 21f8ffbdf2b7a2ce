using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Messaging;

namespace Catga.Jobs.Operating;

/// <summary>Decides how to handle a new run whose ID is already stored.</summary>
internal sealed class DuplicateRunIdPolicy(
    IRunStore store,
    BackgroundHandlerRegistry handlers,
    StoredCommandReader commands,
    CurrentRun current,
    ContextHeaders headers)
{
    /// <summary>Whether a new run takes the place of a stored one. A repeated delivery stays canceled.</summary>
    internal static bool Replaces(JobRun stored, JobRun run) =>
        stored.State == JobRunState.Cancelled && !run.IsDelivery && !BatchRuns.IsBatch(stored);

    /// <summary>Replaces a canceled run with a new one. Its key passes to the new run or the next one.</summary>
    internal async ValueTask<JobChanges> ReplaceAsync(JobRun stored, JobRun run, CancellationToken cancellationToken)
    {
        bool isMoved = stored.Queue is null;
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

    /// <summary>
    /// Returns the result for a run that is not added: a success only if the stored one does its work.
    /// </summary>
    internal CatgaResult<Unit> ResolveDuplicate(JobRun stored, JobRun run)
    {
        if (run.IsDelivery)
            return Unit.Value;
        if (!IsRepeat(stored, run))
        {
            return CatgaError.Conflict(
                $"The ID {run.Id} belongs to another command of type {stored.Message}. Nothing was enqueued.");
        }

        return FindOtherWork(stored, run) is { } owner
            ? CatgaError.Conflict($"{run.Message} was not added, because its ID belongs to {owner}")
            : Unit.Value;
    }

    /// <summary>Rejects a repeat of a failed command. Returns null in all other cases.</summary>
    /// <remarks>Bulk calls skip this check, because one failed run would keep all their other commands out.</remarks>
    internal CatgaError? RefuseFailed(JobRun stored, JobRun run) =>
        stored.State == JobRunState.Failed && !run.IsDelivery && IsRepeat(stored, run)
            ? new(
                RunErrorCodes.IdOfFailedRun,
                $"The run with the ID {run.Id} has failed, so nothing was enqueued. To run the command again, call "
                + "RetryRunAsync, or use a new ID.")
            : null;

    // A caller that repeats its call calculates a later time, so only an earlier one is refused.
    private string? FindOtherWork(JobRun stored, JobRun run) => stored switch
    {
        { IsStopping: true } => "a run that is being stopped. Wait until it ends, or use another ID.",
        _ when stored.Id == current.Run?.Id => "the run of the caller itself. Give each follow-up run a new ID.",
        { Queue: not null } when !HasSameHeaders(stored, run) =>
            "a run with different headers. To let tenants use the same IDs, declare the tenant. If a header differs "
            + "between attempts, pass its name to AllowHeadersToChange.",
        { State: JobRunState.Waiting, Starts: 0 } when stored.DueAt - run.DueAt > RunIds.TimeOfRetry =>
            "a run that is due later. To reschedule, call CancelAsync first.",
        _ => null,
    };

    private bool HasSameHeaders(JobRun stored, JobRun run)
    {
        string? tenant = headers.Tenants?.Header;
        string? missing = tenant is not null && TenantRuns.IsUnassigned(stored, tenant) ? tenant : null;
        bool Ignores(string name) =>
            headers.MayChange(name) || name.Equals(missing, StringComparison.OrdinalIgnoreCase);
        return RunKeys.ContextOf(stored, Ignores) == RunKeys.ContextOf(run, Ignores);
    }

    private bool IsRepeat(JobRun stored, JobRun run) => handlers.Find(stored.Message)?.Target is { } target
        ? target.Name == run.Message
            && ((stored.Content == run.Content && (stored.Notes ?? run.Notes) == (run.Notes ?? stored.Notes))
                || commands.HaveSameCommand(stored, run, target))
        : (stored.Message, stored.Content) == (run.Message, run.Content);
}
