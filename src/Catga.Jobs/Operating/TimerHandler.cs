using Catga.Jobs.Planning;
using Catga.Jobs.Running;
using Catga.Starting;

namespace Catga.Jobs.Operating;

/// <summary>Sets and cancels timers, in a process that can use the store.</summary>
/// <remarks>
/// A timer is a delayed run with a derived ID and without a key. Each change overwrites the run and raises its version,
/// so an attempt that has already started cannot commit.
/// </remarks>
internal sealed class TimerHandler(
    IRunStore store, RunRules rules, JobHistory history, Pitfalls pitfalls, TimeProvider clock)
    : IRequestHandler<ChangeTimer, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(ChangeTimer request, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < JobChangeHandler.MostAttempts; attempt++)
        {
            IReadOnlyList<JobRun> stored =
                await store.FindRunsAsync(request.Ids, cancellationToken).ConfigureAwait(false);

            // The handler of a timer must not overwrite its own run, which its commit ends.
            Guid? own = stored.Any(run => run.Id == request.CallerId && run.Version == request.CallerVersion)
                ? request.CallerId
                : null;

            // An operator could still retry a failed run.
            JobRun[] open =
                [.. stored.Where(run => run.Id != own && (run.EndedAt is null || run.State == JobRunState.Failed))];
            JobRun[] changes = Plan(request, stored, open, own);
            if (changes.Length > 0 && !await SaveAsync(changes, cancellationToken).ConfigureAwait(false))
                continue;

            // A handler that sets its own timer again can find its previous run, whose end is not stored yet.
            if (own is null)
                Array.ForEach(open, WarnIfTooLate);
            foreach (JobRun run in changes)
            {
                if (run.EndedAt is null)
                    store.Announce(run.Queue!);
                else
                    history.Note(run);
            }

            return Unit.Value;
        }

        return JobChangeHandler.KeepsChanging;
    }

    // An insert that meets a concurrent one logs no error. No run outside the queues has the ID of a timer.
    private ValueTask<bool> SaveAsync(JobRun[] changes, CancellationToken cancellationToken) =>
        changes is [{ Version: 0 } added]
            ? store.TryAddAsync(added with { SharesId = true }, cancellationToken)
            : store.SaveAsync(new() { Runs = changes }, cancellationToken);

    private JobRun[] Plan(ChangeTimer request, IReadOnlyList<JobRun> stored, JobRun[] open, Guid? own)
    {
        DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
        if (request.Run is not { } run)
            return [.. open.Select(each => JobPlanner.Cancel(each, now))];

        // Concurrent callers choose the same ID, so that one of them conflicts.
        Guid id = open is [var first, ..] ? first.Id : request.Ids.First(each => each != own);
        return
        [
            run with { Id = id, Version = stored.FirstOrDefault(each => each.Id == id)?.Version ?? 0 },
            .. open.Skip(1).Select(each => JobPlanner.Cancel(each, now)),
        ];
    }

    private void WarnIfTooLate(JobRun replaced)
    {
        if (replaced.State == JobRunState.Running && rules.Find(replaced.Message) is { Target.IsTransactional: false })
        {
            pitfalls.Warn(
                WarningCode.TimerAlreadyRunning,
                $"A timer was moved or canceled after the handler of {replaced.Message} had started. The handler has "
                + "no transaction, so its work may take effect anyway. Give it a transaction.");
        }
    }
}
