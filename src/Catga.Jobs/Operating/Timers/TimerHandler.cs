using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Startup;

namespace Catga.Jobs.Operating;

/// <summary>Sets and cancels timers, in a process that can use the store.</summary>
/// <remarks>
/// A timer is a delayed run with a derived ID and without a key. Each change overwrites the run and raises its version,
/// so an attempt that has already started cannot commit. See <see cref="DetachedTimerRuns"/> for the exception.
/// </remarks>
internal sealed class TimerHandler(
    IRunStore store, BackgroundHandlerRegistry handlers, JobHistoryTrimmer history, RuntimeWarnings runtimeWarnings,
    ActiveRuns activeRuns, TimeProvider clock)
    : IRequestHandler<ChangeTimer, Unit>, IRequestHandler<TryCancelTimer, bool>
{
    private DateTimeOffset Now => JobPlanner.Round(clock.GetUtcNow());

    public async ValueTask<CatgaResult<Unit>> HandleAsync(ChangeTimer request, CancellationToken cancellationToken)
    {
        bool isOwnHandler = request.CallerId is { } caller && request.Ids.Contains(caller);
        JobRun[] open = [];
        CatgaResult<bool> result = await ChangeAsync(request.Ids, PlanAsync, cancellationToken).ConfigureAwait(false);
        if (!result.IsSuccess)
            return result.Error;

        // A handler that sets its own timer again can find its previous run, whose end is not stored yet.
        if (!isOwnHandler && runtimeWarnings.IsEnabled(WarningCode.TimerAlreadyRunning))
            Array.ForEach([.. open, .. activeRuns.FindRunsOfTimer(request.Ids[0])], WarnIfTooLate);
        return Unit.Value;

        async ValueTask<JobRun[]> PlanAsync(IReadOnlyList<JobRun> stored)
        {
            if (isOwnHandler && request.Run is not null && stored.Any(run => HasReplacedCaller(run, request)))
                return [];

            // The handler of a timer must not overwrite its own run, which its commit ends.
            Guid? own = stored.Any(run => run.Id == request.CallerId && run.Version == request.CallerVersion)
                ? request.CallerId
                : null;

            // An operator could still retry a failed run, so it counts as open.
            open = [.. stored.Where(run => run.Id != own && (run.EndedAt is null || run.State == JobRunState.Failed))];

            // Two running handlers could each overwrite the other's run. If each also frees its own ID, they conflict.
            JobRun[] leaving = request.Run is not null && open is [{ State: JobRunState.Running } rival]
                && DetachedTimerRuns.CanDetach(rival, handlers)
                ? [.. stored.Where(run => run.Id == own && DetachedTimerRuns.CanDetach(run, handlers))]
                : [];
            JobRun[] detached =
                isOwnHandler ? await DetachAsync([.. open, .. leaving], cancellationToken).ConfigureAwait(false) : [];
            IEnumerable<JobRun> freed = leaving.Select(run => JobPlanner.Cancel(run, Now));
            return [.. Plan(request, stored, open, own), .. freed, .. detached];
        }
    }

    // The claim and the cancellation compare the same version, so only one of them succeeds. After a claim, not even a
    // transaction rules out an effect, because it can commit on an owner.
    public ValueTask<CatgaResult<bool>> HandleAsync(TryCancelTimer request, CancellationToken cancellationToken) =>
        ChangeAsync(
            request.Ids,
            stored => new(
            [
                .. stored.Where(run => run is { State: JobRunState.Waiting, BeganAt: null })
                    .Select(run => JobPlanner.Cancel(run, Now)),
            ]),
            cancellationToken);

    // In a transaction, the next firing is stored only when this one ends.
    internal void CheckOverlap(ActiveRun firing)
    {
        if (!store.IsInTransaction && activeRuns.IsQueueFilledByTimers(firing))
        {
            runtimeWarnings.Warn(
                WarningCode.DetachedTimerRuns,
                $"Timer runs of {firing.Run.Message} pile up: overlapping runs occupy all slots in the queue "
                + $"{firing.Run.Queue}. Set the next timer as the handler's last step.");
        }
    }

    internal void WarnOfDetachedRetry(JobRun run) => runtimeWarnings.Warn(
        WarningCode.DetachedTimerRuns,
        $"A run of {run.Message} is retried although later runs have taken over its timer. CancelTimerAsync does not "
        + "stop such retries, but StopRunsAsync does. To prevent them, set the next timer as the handler's last step.");

    // Without a transaction, a handler outlives the change that canceled or moved its timer, and must not undo it.
    private static bool HasReplacedCaller(JobRun stored, ChangeTimer request) =>
        stored.Id == request.CallerId && request.CallerWorkId is { } firing
        && (stored.State == JobRunState.Cancelled || RunIds.OfWork(stored) != firing);

    /// <summary>Plans and stores the changes of a timer, and returns whether there were any.</summary>
    private async ValueTask<CatgaResult<bool>> ChangeAsync(
        IReadOnlyList<Guid> ids,
        Func<IReadOnlyList<JobRun>, ValueTask<JobRun[]>> plan,
        CancellationToken cancellationToken)
    {
        // Of many concurrent callers, only one succeeds in each round. So only rounds without any progress count.
        for ((int stalls, long seen) = (0, 0); stalls < JobChangeHandler.MaxConflictAttempts;)
        {
            IReadOnlyList<JobRun> stored = await store.FindRunsAsync(ids, cancellationToken).ConfigureAwait(false);
            JobRun[] changes = await plan(stored).ConfigureAwait(false);
            if (changes.Length > 0 && !await SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            {
                long versions = stored.Sum(run => run.Version);
                stalls = versions == seen ? stalls + 1 : stalls;
                seen = versions;
                continue;
            }

            foreach (JobRun run in changes)
            {
                if (run.EndedAt is null)
                    store.Announce(run.Queue!);
                else
                    history.RecordGrowth(run);
            }

            return changes.Length > 0;
        }

        return JobChangeHandler.KeepsChanging;
    }

    // TryAddAsync logs no error if it races with another insert.
    private ValueTask<bool> SaveAsync(JobRun[] changes, CancellationToken cancellationToken) =>
        changes is [{ Version: 0 } added]
            ? store.TryAddAsync(added, cancellationToken)
            : store.SaveAsync(new() { Runs = changes }, cancellationToken);

    private JobRun[] Plan(ChangeTimer request, IReadOnlyList<JobRun> stored, JobRun[] open, Guid? own)
    {
        DateTimeOffset now = Now;
        if (request.Run is not { } run)
        {
            return
            [
                .. open.Select(each => JobPlanner.Cancel(each, now)),
                .. own is null && open is [var only] ? FenceOtherId(request, stored, only.Id) : [],
            ];
        }

        // Concurrent callers choose the same ID, so that one of them conflicts.
        Guid id = open is [var first, ..] ? first.Id : request.Ids.First(each => each != own);
        return
        [
            run with { Id = id, Version = stored.FirstOrDefault(each => each.Id == id)?.Version ?? 0 },
            .. open.Skip(1).Select(each => JobPlanner.Cancel(each, now)),
            .. own is null && open.Length < 2 ? FenceOtherId(request, stored, id) : [],
        ];
    }

    // An earlier handler may be setting the timer under the other ID. Without a conflict, both timers would fire.
    private JobRun[] FenceOtherId(ChangeTimer request, IReadOnlyList<JobRun> stored, Guid id)
    {
        if (stored.FirstOrDefault(run => DetachedTimerRuns.HasFiredWithoutTransaction(run, handlers)) is not { } fired)
            return [];

        Guid other = request.Ids.First(each => each != id);
        return
        [
            stored.FirstOrDefault(run => run.Id == other)
                ?? JobPlanner.Cancel(fired, Now) with { Id = other, Version = 0 },
        ];
    }

    // If a copy exists, the timer was set twice with the same time and command, which is duplicate work.
    private async ValueTask<JobRun[]> DetachAsync(JobRun[] open, CancellationToken cancellationToken)
    {
        JobRun[] copies =
        [
            .. open.Where(run => !run.IsStopping && DetachedTimerRuns.CanDetach(run, handlers))
                .Select(run => DetachedTimerRuns.Of(run) with { Version = 0 }),
        ];
        if (copies.Length == 0)
            return [];

        IReadOnlyList<JobRun> existing =
            await store.FindRunsAsync([.. copies.Select(run => run.Id)], cancellationToken).ConfigureAwait(false);
        return [.. copies.ExceptBy(existing.Select(run => run.Id), run => run.Id)];
    }

    private void WarnIfTooLate(JobRun replaced)
    {
        if (replaced.State == JobRunState.Running && DetachedTimerRuns.LacksTransaction(replaced, handlers))
        {
            runtimeWarnings.Warn(
                WarningCode.TimerAlreadyRunning,
                $"A timer was moved or canceled after the handler of {replaced.Message} had started. The handler has "
                + "no transaction or runs on an owner, so its work may take effect anyway. If it calls "
                + "CancelTimerAsync, it also cancels the moved timer. Give it a transaction, or use "
                + "TryCancelTimerAsync.");
        }
    }
}

/// <summary>Cancels the timer with these run IDs unless a worker has claimed it, and returns whether it did.</summary>
[MessageName("catga.jobs.try_cancel_timer")]
internal sealed record TryCancelTimer(IReadOnlyList<Guid> Ids) : IRequest<bool>;
