using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Operating;

/// <summary>Adds and changes runs, in a process that can use the store.</summary>
internal sealed class RunChangeHandler(
    IRunStore store,
    JobWriter writer,
    BackgroundHandlerRegistry handlers,
    JobHistoryTrimmer history,
    ActiveRuns activeRuns,
    DuplicateRunIdPolicy duplicates,
    CurrentRun current,
    JobSignals signals,
    TimeProvider clock)
    : IRequestHandler<EnqueueRun, Unit>, IRequestHandler<ChangeRun, Unit>
{
    // The watchers also write a batch, so a long transaction would keep losing to them.
    private const int MaxItemsAtOnce = 100;

    public ValueTask<CatgaResult<Unit>> HandleAsync(EnqueueRun request, CancellationToken cancellationToken) =>
        AddAsync(request.Run, cancellationToken);

    /// <summary>Adds a run, unless there is one with its id. A cancelled one is replaced.</summary>
    private async ValueTask<CatgaResult<Unit>> AddAsync(JobRun run, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            JobRun? stored = attempt > 0 || run.HasOwnId
                ? (await store.FindRunsAsync([run.Id], cancellationToken).ConfigureAwait(false)).SingleOrDefault()
                : null;
            if (stored is not null && !DuplicateRunIdPolicy.Replaces(stored, run))
                return duplicates.RefuseFailed(stored, run) ?? duplicates.ResolveDuplicate(stored, run);

            if (stored is null && await TryAddAndClaimAsync(run, cancellationToken).ConfigureAwait(false))
                return Unit.Value;

            bool isAdded = stored is null
                ? await store.TryAddAsync(run, cancellationToken).ConfigureAwait(false)
                : await ReplaceAsync(stored, run, cancellationToken).ConfigureAwait(false);
            if (isAdded)
            {
                store.Announce(run.Queue!);
                return Unit.Value;
            }
        }

        return JobChangeHandler.KeepsChanging;
    }

    private async ValueTask<bool> TryAddAndClaimAsync(JobRun run, CancellationToken cancellationToken)
    {
        if (run is not { Queue: { } queue, Key: null } || run.StartAt > clock.GetUtcNow()
            || signals.FindFreeSlot(queue) is not { } slot
            || await store.TryAddAndClaimAsync(run, slot, cancellationToken).ConfigureAwait(false) is not { } stored)
        {
            return false;
        }

        if (stored.State == JobRunState.Waiting)
            store.Announce(queue);
        return true;
    }

    private async ValueTask<bool> ReplaceAsync(JobRun stored, JobRun run, CancellationToken cancellationToken)
    {
        JobChanges changes = await duplicates.ReplaceAsync(stored, run, cancellationToken).ConfigureAwait(false);
        if (!await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            return false;

        if (changes.Runs is [_, { Queue: { } queueOfNext }])
            store.Announce(queueOfNext);
        return true;
    }

    public async ValueTask<CatgaResult<Unit>> HandleAsync(ChangeRun request, CancellationToken cancellationToken)
    {
        for ((int stalls, long seen) = (0, 0); stalls < JobChangeHandler.MaxConflictAttempts;)
        {
            if (await store.FindRunsAsync([request.Id], cancellationToken).ConfigureAwait(false) is not [var run])
                return CatgaError.NotFound($"There is no run or delayed command with the ID {request.Id}.");
            if (!Plan(run, request.Action).TryGetValue(out JobChanges? changes, out CatgaError? error))
                return error;
            changes = await writer.AddEventsAsync(changes, cancellationToken).ConfigureAwait(false);
            if (run.EndedAt is not null && IsRetriedItem(changes))
                changes = await WithBatchAsync(changes.Runs, cancellationToken).ConfigureAwait(false);
            if (await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            {
                Announce([changes]);
                return Unit.Value;
            }

            // Concurrent retries of items take turns with their batch, so only rounds without any progress count.
            long version = changes.Runs.Where(BatchRuns.IsBatch).Sum(batch => batch.Version);
            stalls = version == seen ? stalls + 1 : stalls;
            seen = version;
        }

        return JobChangeHandler.KeepsChanging;
    }

    // The run that failed last would start first if it kept its key. After a conflict, its queue has taken the key.
    internal async Task<bool> TryRetryWithKeyAsync(
        BulkRetryOrder order, JobRun first, JobRun holder, CancellationToken cancellationToken)
    {
        if (await BulkRetryOrder.LoadAsync(store, [first, holder], cancellationToken).ConfigureAwait(false)
                is not [var next, { HoldsKey: true } ended]
            || Plan(next, RunAction.Retry, order) is not { IsSuccess: true, Value.Runs: [var waiting] })
        {
            return false;
        }

        JobRun[] step = next.Id == ended.Id ? [waiting] : ConcurrencyKeyPlanner.PassOn(ended, waiting);
        JobChanges changes = await WithBatchAsync(step, cancellationToken).ConfigureAwait(false);
        if (!await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            return false;

        foreach (JobRun saved in changes.Runs.DistinctBy(run => run.Queue))
            store.Announce(saved.Queue!);
        return true;
    }

    /// <summary>Changes the runs that allow an action.</summary>
    /// <returns>The runs that were changed, as they are stored now, and those that were removed.</returns>
    internal async Task<List<JobRun>> ChangeAsync(
        JobRun[] runs, RunAction action, BulkRetryOrder? order, CancellationToken cancellationToken)
    {
        List<JobRun> changed = [];
        for (int conflicts = 0; conflicts < JobChangeHandler.MaxConflictAttempts && runs.Length > 0;)
        {
            JobChanges[] changes =
                [.. runs.Select(run => Plan(run, action, order)).Where(ChangesSomething).Select(plan => plan.Value)];
            IReadOnlyList<JobRun> saved =
                Array.Exists(runs, run => run.EndedAt is not null) && Array.Exists(changes, IsRetriedItem)
                    ? await SaveWithBatchesAsync(changes, cancellationToken).ConfigureAwait(false)
                    : await writer.SaveAsync(changes, cancellationToken).ConfigureAwait(false);
            Announce(changes);

            // A worker can have taken a run in the meantime.
            Guid[] others =
            [
                .. changes.Select(change => change.Runs.Concat(change.RemovedRuns).Single().Id)
                    .Except(saved.Select(run => run.Id)),
            ];
            runs = await ReadAsync(others, cancellationToken).ConfigureAwait(false);
            changed.AddRange(saved);
            changed.AddRange(
                changes.SelectMany(change => change.RemovedRuns).ExceptBy(runs.Select(run => run.Id), run => run.Id));
            conflicts += saved.Count == 0 ? 1 : 0;
        }

        return changed;
    }

    private static bool ChangesSomething(CatgaResult<JobChanges> plan) =>
        plan.IsSuccess && plan.Value.Runs.Count + plan.Value.RemovedRuns.Count > 0;

    private static bool IsRetriedItem(JobChanges change) =>
        change.Runs is [{ State: JobRunState.Waiting, BatchId: not null }];

    // The runs of a key must be retried in their order.
    private async Task<JobRun[]> ReadAsync(Guid[] ids, CancellationToken cancellationToken) =>
    [
        .. from id in ids
           join run in await store.FindRunsAsync(ids, cancellationToken).ConfigureAwait(false) on id equals run.Id
           select run,
    ];

    /// <summary>Stores some leading retries, each atomically with its batch.</summary>
    private async Task<IReadOnlyList<JobRun>> SaveWithBatchesAsync(
        JobChanges[] retries, CancellationToken cancellationToken)
    {
        JobRun[] runs = [.. retries.Take(MaxItemsAtOnce).Select(change => change.Runs[0])];
        JobChanges all = await WithBatchAsync(runs, cancellationToken).ConfigureAwait(false);
        JobRun[] batches = [.. all.Runs.Where(BatchRuns.IsBatch)];
        IReadOnlyList<JobRun> saved = await writer.SaveFirstAsync(
            Array.ConvertAll<JobRun, JobRun[]>(runs, run => [run, .. batches.Where(batch => batch.Id == run.BatchId)]),
            queueVersion: null,
            cancellationToken).ConfigureAwait(false);
        store.Announce(BatchRuns.Queue);
        return [.. saved.Where(run => !BatchRuns.IsBatch(run))];
    }

    /// <summary>Adds the batches of retried items to their change, so that these count the items again.</summary>
    private async Task<JobChanges> WithBatchAsync(IReadOnlyList<JobRun> runs, CancellationToken cancellationToken)
    {
        ILookup<Guid, Guid> items = runs.Where(run => run is { State: JobRunState.Waiting, BatchId: not null })
            .ToLookup(run => run.BatchId!.Value, run => run.Id);
        IEnumerable<JobRun?> batches =
            from batch in await ReadAsync([.. items.Select(each => each.Key)], cancellationToken).ConfigureAwait(false)
            where BatchRuns.IsBatch(batch) && BatchRuns.HasAnyItem(batch, items[batch.Id])
            select BatchRuns.Reopen(batch, items[batch.Id], clock.GetUtcNow());
        return new() { Runs = [.. runs, .. batches.OfType<JobRun>()] };
    }

    private CatgaResult<JobChanges> Plan(JobRun run, RunAction action, BulkRetryOrder? order = null)
    {
        DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
        static JobChanges To(JobRun changed) => new() { Runs = [changed] };
        JobRun Retry() => run.WithResult(null).WithHeader(JobRun.FailureEventHeader, null) with
        {
            State = JobRunState.Waiting,
            StartAt = order?.StartOf(run) ?? now,
            EndedAt = null,
            Starts = run.Failures,
            Error = run.Error == JobRun.StopRequested ? null : run.Error,
        };

        // An item of an earlier release does not name its batch.
        run = order?.Batch is { } batch ? BatchRuns.NameIn(run, batch) : run;
        return (action, run.State) switch
        {
            (RunAction.Stop, _) when BatchRuns.IsBatch(run) => BatchRuns.PlanStop(run),
            _ when BatchRuns.IsBatch(run) || BatchRuns.IsPage(run) =>
                CatgaError.Conflict("This run keeps track of a batch. To stop the batch, call StopBatchAsync."),
            (RunAction.Cancel or RunAction.Stop, JobRunState.Cancelled) => new JobChanges(),
            (RunAction.Cancel, JobRunState.Waiting) when run.Starts == 0 => To(JobPlanner.Cancel(run, now)),
            (RunAction.Cancel, _) => CatgaError.Conflict("The command has already been sent, or is being sent."),
            (RunAction.Stop, JobRunState.Waiting) => To(JobPlanner.Stop(run, now)),
            (RunAction.Stop, _) when run.IsStopping => new JobChanges(),

            // Stopping its own run would make the commit that contains the stop fail, on every attempt.
            (RunAction.Stop, _) when store.IsInTransaction && run.Id == current.Run?.Id => new JobChanges(),
            (RunAction.Stop, JobRunState.Running) => To(run with { Error = JobRun.StopRequested, StackTrace = null }),
            (RunAction.Stop, _) => CatgaError.Conflict($"The run has already ended: its state is {run.State}."),

            // If a failure event was final, a stop event would make the application compensate twice.
            (RunAction.Discard, JobRunState.Failed) =>
                new JobChanges { RemovedRuns = [run with { NeedsStopEvent = handlers.MayRetry(run) }] },
            (RunAction.Retry or RunAction.RetryNow, JobRunState.Failed) when !handlers.MayRetry(run) =>
                CatgaError.Conflict(
                    $"The run cannot be retried, because the application got RunFailed<{run.Message}> and may have "
                    + "compensated for it. Discard the run. If the event only reports failures, add "
                    + "[Background(AllowsRetryAfterFailureEvent = true)] to the command's handler."),
            (RunAction.Retry or RunAction.RetryNow, JobRunState.Failed) => To(Retry()),
            (RunAction.Retry, JobRunState.Cancelled) when order?.Batch is not null => To(Retry()),
            (RunAction.RetryNow, JobRunState.Waiting) => run.StartAt > now
                ? To(run with { StartAt = now, DueAt = run.DueAt > now ? now : run.DueAt })
                : new JobChanges(),
            (RunAction.RetryNow, _) => CatgaError.Conflict($"The run is not waiting: its state is {run.State}."),
            _ => CatgaError.Conflict($"The run has not failed: its state is {run.State}."),
        };
    }

    private void Announce(JobChanges[] changes)
    {
        JobRun[] runs = [.. changes.SelectMany(change => change.Runs)];
        foreach (JobRun run in runs)
        {
            // A transaction can still roll back. The heartbeat finds the stop request after the commit.
            if (run.IsStopping && !store.IsInTransaction)
                activeRuns.Cancel(active => active.Id == run.Id && active.Version == run.Version);
            else if (run.EndedAt is not null)
                history.RecordGrowth(run);
        }

        foreach (string queue in runs.Select(run => run.Queue ?? "").Distinct(StringComparer.Ordinal))
            store.Announce(queue);
    }
}
