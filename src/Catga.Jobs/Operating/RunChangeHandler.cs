using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Migration;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;
using Catga.Startup;
using Catga.Telemetry;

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
    QueueHolds holds,
    BatchUnpacker batches,
    RuntimeWarnings warnings,
    UnqueuedRunMover mover,
    TimeProvider clock,
    WorkLogger<RunChangeHandler> logger)
    : IRequestHandler<AddRun, Unit>, IRequestHandler<EnqueueRun, Unit>, IRequestHandler<ChangeRun, Unit>,
        IRequestHandler<ChangeRuns, int>
{
    private const int MaxChangedAtOnce = 500;

    public ValueTask<CatgaResult<Unit>> HandleAsync(AddRun request, CancellationToken cancellationToken) =>
        AddAsync(request.Run with { Queue = handlers.SettingsOf(request.Run).Queue }, cancellationToken);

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
        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            if (await store.FindRunsAsync([request.Id], cancellationToken).ConfigureAwait(false) is not [var run])
                return CatgaError.NotFound($"There is no run or delayed command with the ID {request.Id}.");

            if (!Plan(run, request.Action).TryGetValue(out JobChanges? changes, out CatgaError? error))
                return error;

            changes = await writer.AddEventsAsync(changes, cancellationToken).ConfigureAwait(false);
            if (await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            {
                Announce([changes]);
                return Unit.Value;
            }
        }

        return JobChangeHandler.KeepsChanging;
    }

    public async ValueTask<CatgaResult<int>> HandleAsync(ChangeRuns request, CancellationToken cancellationToken)
    {
        // A search does not find the runs that a replica of Preview 9 has just stored without a queue.
        if (!store.IsInTransaction)
            await mover.MoveAsync(includesRunning: false, cancellationToken).ConfigureAwait(false);
        if (request.Action == RunAction.Stop)
            return await StopAsync(request, cancellationToken).ConfigureAwait(false);

        (HashSet<Guid> seen, int changed) = ([], 0);
        foreach (RunSearch part in PartsOf(request))
        {
            if (request.Action is RunAction.Retry or RunAction.RetryNow && part.State == JobRunState.Failed)
            {
                BulkRetryOrder order = new(
                    await BulkRetryOrder.FindAsync(store, part, handlers.MayRetry, cancellationToken)
                        .ConfigureAwait(false),
                    JobPlanner.Round(clock.GetUtcNow()));
                seen.UnionWith(order.Runs.Select(run => run.Id));
                changed += await RetryAsync(order, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                changed += await ChangeMatchesAsync(request with { Search = part }, seen, held: null, cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        return changed;
    }

    /// <summary>Stops the runs with these IDs that are waiting or running.</summary>
    internal async Task StopAsync(IEnumerable<Guid> ids, CancellationToken cancellationToken)
    {
        BulkStopHolds held = new(store, holds, warnings, clock, logger);
        await using (held.ConfigureAwait(false))
        {
            foreach (Guid[] some in ids.Chunk(MaxChangedAtOnce))
            {
                IReadOnlyList<JobRun> found;
                do
                    found = await store.FindRunsAsync(some, cancellationToken).ConfigureAwait(false);
                while (await held.CoverAsync(found, cancellationToken).ConfigureAwait(false));
                await ChangeAsync([.. found], RunAction.Stop, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<int> StopAsync(ChangeRuns request, CancellationToken cancellationToken)
    {
        await batches.UnpackAllAsync(cancellationToken).ConfigureAwait(false);
        (HashSet<Guid> seen, int changed) = ([], 0);
        BulkStopHolds held = new(store, holds, warnings, clock, logger);
        await using (held.ConfigureAwait(false))
        {
            foreach (RunSearch part in PartsOf(request))
            {
                changed += await ChangeMatchesAsync(request with { Search = part }, seen, held, cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        return changed;
    }

    // A changed run can match the search again, so each one is changed only once.
    private async Task<int> ChangeMatchesAsync(
        ChangeRuns request, HashSet<Guid> seen, BulkStopHolds? held, CancellationToken cancellationToken)
    {
        for ((int max, int changed) = (MaxChangedAtOnce, 0); ;)
        {
            IReadOnlyList<JobRun> found = await RunReader
                .FindAsync(store, request.Search with { Skip = 0, Max = max }, cancellationToken).ConfigureAwait(false);
            JobRun[] fresh = [.. found.Where(run => !seen.Contains(run.Id) && !IsSpared(run, request))];
            if (held is not null && await held.CoverAsync(fresh, cancellationToken).ConfigureAwait(false))
                continue;

            seen.UnionWith(fresh.Select(run => run.Id));
            foreach (JobRun[] some in fresh.Chunk(MaxChangedAtOnce))
                changed += await ChangeAsync(some, request.Action, cancellationToken).ConfigureAwait(false);
            if (found.Count < max)
                return changed;
            if (fresh.Length < MaxChangedAtOnce)
                max *= 2;
        }
    }

    // The stop events of a bulk stop can match its search, and would be stopped before their handlers run. The content
    // of a batch is compressed, so any short text can match it.
    private static bool IsSpared(JobRun run, ChangeRuns request) =>
        request is { Action: RunAction.Stop, Search: { Id: null, Name: null } }
        && ((run.IsDelivery && run.Message.StartsWith($"{RunEventNames.Stopped}<", StringComparison.Ordinal))
            || (BatchRuns.IsBatch(run) && request.Search.Text is not null));

    /// <summary>Narrows a search to the runs to which its action applies.</summary>
    private static IEnumerable<RunSearch> PartsOf(ChangeRuns request)
    {
        RunSearch search = request.Search;
        RunSearch failed = search with { State = JobRunState.Failed };
        RunSearch waiting = search with { State = JobRunState.Waiting };
        RunSearch running = search with { State = JobRunState.Running };
        RunSearch retried = waiting with { IsRetried = true };
        RunSearch[] parts = request.Action switch
        {
            // A run whose attempt fails after the first part waits again, and the second part does not find it.
            RunAction.Stop when search is { State: null, IsRetried: not false } => [waiting, running, retried],
            RunAction.Stop => [waiting, running],
            RunAction.RetryNow when search.IsRetried != false => [failed, retried],
            _ => [failed],
        };
        return parts.Where(part => search.State is null || part.State == search.State);
    }

    private static bool ChangesSomething(CatgaResult<JobChanges> plan) =>
        plan.IsSuccess && plan.Value.Runs.Count + plan.Value.RemovedRuns.Count > 0;

    private async Task<int> RetryAsync(BulkRetryOrder order, CancellationToken cancellationToken)
    {
        HashSet<Guid> retried = [];
        foreach ((JobRun holder, JobRun first) in order.Holders)
        {
            if (await TryRetryWithKeyAsync(order, first, holder, cancellationToken).ConfigureAwait(false))
                retried.Add(first.Id);
        }

        int changed = retried.Count;
        foreach (JobRun[] some in order.Runs.ExceptBy(retried, run => run.Id).Chunk(MaxChangedAtOnce))
        {
            JobRun[] runs = await BulkRetryOrder.LoadAsync(store, some, cancellationToken).ConfigureAwait(false);
            changed += await ChangeAsync(runs, RunAction.Retry, order, cancellationToken).ConfigureAwait(false);
        }

        return changed;
    }

    // The run that failed last would start first if it kept its key. After a conflict, its queue has taken the key.
    private async Task<bool> TryRetryWithKeyAsync(
        BulkRetryOrder order, JobRun first, JobRun holder, CancellationToken cancellationToken)
    {
        if (await BulkRetryOrder.LoadAsync(store, [first, holder], cancellationToken).ConfigureAwait(false)
                is not [var next, { HoldsKey: true } ended]
            || Plan(next, RunAction.Retry, order) is not { IsSuccess: true, Value.Runs: [var waiting] })
        {
            return false;
        }

        JobRun[] step = next.Id == ended.Id ? [waiting] : ConcurrencyKeyPlanner.PassOn(ended, waiting);
        if (!await store.SaveAsync(new() { Runs = step }, cancellationToken).ConfigureAwait(false))
            return false;

        store.Announce(waiting.Queue!);
        return true;
    }

    private Task<int> ChangeAsync(JobRun[] runs, RunAction action, CancellationToken cancellationToken) =>
        ChangeAsync(runs, action, order: null, cancellationToken);

    private async Task<int> ChangeAsync(
        JobRun[] runs, RunAction action, BulkRetryOrder? order, CancellationToken cancellationToken)
    {
        int changed = 0;
        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts && runs.Length > 0; attempt++)
        {
            JobChanges[] changes =
                [.. runs.Select(run => Plan(run, action, order)).Where(ChangesSomething).Select(plan => plan.Value)];
            IReadOnlyList<JobRun> saved = await writer.SaveAsync(changes, cancellationToken).ConfigureAwait(false);
            Announce(changes);

            // A worker can have taken a run in the meantime.
            Guid[] others =
            [
                .. changes.Select(change => change.Runs.Concat(change.RemovedRuns).Single().Id)
                    .Except(saved.Select(run => run.Id)),
            ];
            runs = [.. await store.FindRunsAsync(others, cancellationToken).ConfigureAwait(false)];
            changed += saved.Count + changes.SelectMany(change => change.RemovedRuns)
                .ExceptBy(runs.Select(run => run.Id), run => run.Id).Count();
        }

        return changed;
    }

    private CatgaResult<JobChanges> Plan(JobRun run, RunAction action, BulkRetryOrder? order = null)
    {
        DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
        static JobChanges To(JobRun changed) => new() { Runs = [changed] };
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
            (RunAction.Retry or RunAction.RetryNow, JobRunState.Failed) =>
                To(run.WithResult(null).WithHeader(JobRun.FailureEventHeader, null) with
                {
                    State = JobRunState.Waiting,
                    StartAt = order?.StartOf(run) ?? now,
                    EndedAt = null,
                    Starts = run.Failures,
                }),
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
