using System.Runtime.CompilerServices;
using Catga.Background;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Migration;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;
using Catga.Startup;
using Catga.Telemetry;

namespace Catga.Jobs.Operating;

/// <summary>Retries, stops or discards many runs, in a process that can use the store.</summary>
/// <remarks>Each method adds the changed runs to a count, which another thread can read as its progress.</remarks>
internal sealed class BulkRunChanger(
    IRunStore store, RunChangeHandler runs, BackgroundHandlerRegistry handlers, CurrentRun current, QueueHolds holds,
    BatchUnpacker batches, RuntimeWarnings warnings, UnqueuedRunMover mover, TimeProvider clock,
    WorkLogger<RunChangeHandler> logger)
    : IRequestHandler<ChangeRuns, int>
{
    private const int MaxChangedAtOnce = 500;

    // A replica cancels a handler within two seconds.
    private const int ChecksOfStoppingRuns = 60;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    public async ValueTask<CatgaResult<int>> HandleAsync(ChangeRuns request, CancellationToken cancellationToken)
    {
        StrongBox<int> changed = new();
        await ChangeAsync(request, changed, cancellationToken).ConfigureAwait(false);
        return changed.Value;
    }

    /// <summary>Changes all runs that a search finds.</summary>
    internal async Task ChangeAsync(ChangeRuns request, StrongBox<int> changed, CancellationToken cancellationToken)
    {
        // A search does not find the runs that a replica of Preview 9 has just stored without a queue.
        if (!store.IsInTransaction)
            await mover.MoveAsync(includesRunning: false, cancellationToken).ConfigureAwait(false);
        if (request.Action == RunAction.Stop)
            await batches.UnpackAllAsync(cancellationToken).ConfigureAwait(false);

        HashSet<Guid> seen = [];
        BulkStopHolds held = new(store, holds, warnings, clock, logger);
        await using (held.ConfigureAwait(false))
        {
            foreach (RunSearch part in PartsOf(request))
            {
                if (request.Action is RunAction.Retry or RunAction.RetryNow && part.State == JobRunState.Failed)
                {
                    BulkRetryOrder order = new(
                        await BulkRetryOrder.FindAsync(store, part, handlers.MayRetry, cancellationToken)
                            .ConfigureAwait(false),
                        JobPlanner.Round(clock.GetUtcNow()));
                    seen.UnionWith(order.Runs.Select(run => run.Id));
                    await RetryAsync(order, changed, cancellationToken).ConfigureAwait(false);
                }
                else
                {
                    await ChangeMatchesAsync(request with { Search = part }, seen, held, changed, cancellationToken)
                        .ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Changes the runs with these IDs that match a search. Without a count, a stop waits for none.</summary>
    internal async Task ChangeAsync(
        IEnumerable<Guid> ids, RunSearch search, RunAction action, StrongBox<int>? changed,
        CancellationToken cancellationToken)
    {
        BulkStopHolds held = new(store, holds, warnings, clock, logger);
        await using (held.ConfigureAwait(false))
        {
            foreach (Guid[] some in ids.Chunk(MaxChangedAtOnce))
            {
                IReadOnlyList<JobRun> found;
                do
                    found = await store.FindRunsAsync(some, cancellationToken).ConfigureAwait(false);
                while (action == RunAction.Stop
                    && await held.CoverAsync(found, cancellationToken).ConfigureAwait(false));
                await ChangeAsync([.. found.Where(search.Matches)], action, changed, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    internal async Task RetryAsync(BulkRetryOrder order, StrongBox<int> changed, CancellationToken cancellationToken)
    {
        HashSet<Guid> retried = [];
        foreach ((JobRun holder, JobRun first) in order.Holders)
        {
            if (await runs.TryRetryWithKeyAsync(order, first, holder, cancellationToken).ConfigureAwait(false))
                retried.Add(first.Id);
        }

        changed.Value += retried.Count;
        foreach (JobRun[] some in order.Runs.ExceptBy(retried, run => run.Id).Chunk(MaxChangedAtOnce))
        {
            JobRun[] whole = await BulkRetryOrder.LoadAsync(store, some, cancellationToken).ConfigureAwait(false);
            changed.Value +=
                (await runs.ChangeAsync(whole, RunAction.Retry, order, cancellationToken).ConfigureAwait(false)).Count;
        }
    }

    // A changed run can match the search again, so each one is changed only once.
    private async Task ChangeMatchesAsync(
        ChangeRuns request, HashSet<Guid> seen, BulkStopHolds held, StrongBox<int> changed,
        CancellationToken cancellationToken)
    {
        for (int max = MaxChangedAtOnce; ;)
        {
            IReadOnlyList<JobRun> found = await RunReader
                .FindAsync(store, request.Search with { Skip = 0, Max = max }, cancellationToken).ConfigureAwait(false);
            JobRun[] fresh = [.. found.Where(run => !seen.Contains(run.Id) && !IsSpared(run, request))];
            if (request.Action == RunAction.Stop
                && await held.CoverAsync(fresh, cancellationToken).ConfigureAwait(false))
            {
                continue;
            }

            seen.UnionWith(fresh.Select(run => run.Id));
            foreach (JobRun[] some in fresh.Chunk(MaxChangedAtOnce))
                await ChangeAsync(some, request.Action, changed, cancellationToken).ConfigureAwait(false);
            if (found.Count < max)
                return;
            if (fresh.Length < MaxChangedAtOnce)
                max *= 2;
        }
    }

    // A handler without a transaction can still succeed after it was asked to stop, so the count waits for it.
    private async Task ChangeAsync(
        JobRun[] found, RunAction action, StrongBox<int>? changed, CancellationToken cancellationToken)
    {
        List<JobRun> saved =
            await runs.ChangeAsync(found, action, order: null, cancellationToken).ConfigureAwait(false);
        Guid[] stopping = changed is null || store.IsInTransaction || saved.Exists(run => run.Id == current.Run?.Id)
            ? []
            : [.. saved.Where(run => run.IsStopping).Select(run => run.Id)];
        int count = saved.Count;
        for (int check = 0; check < ChecksOfStoppingRuns && stopping.Length > 0; check++)
        {
            await Task.Delay(CheckInterval, clock.Real(), cancellationToken).ConfigureAwait(false);
            IReadOnlyList<JobRun> now = await store.FindRunsAsync(stopping, cancellationToken).ConfigureAwait(false);
            count -= now.Count(run => run.State == JobRunState.Succeeded);
            stopping = [.. now.Where(run => run.IsStopping).Select(run => run.Id)];
        }

        changed?.Value += count;
    }

    // The stop events of a bulk stop can match its search, and would be stopped before their handlers run. The content
    // of a batch is compressed, so any short text can match it.
    private static bool IsSpared(JobRun run, ChangeRuns request) =>
        request is { Action: RunAction.Stop, Search: { Id: null, Name: null } }
        && ((run.IsDelivery && run.Message.StartsWith($"{RunEventNames.Stopped}<", StringComparison.Ordinal))
            || (BatchRuns.IsBatch(run) && request.Search.Text is { } text && !BatchRuns.HasText(run, text)));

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
}
