using System.Runtime.CompilerServices;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Tenancy;

namespace Catga.Jobs.Operating;

/// <summary>Finds and changes the items of a batch, in a process that can use the store.</summary>
/// <remarks>
/// The batch has the outcome of each item, and the IDs follow from their positions, so a page needs no index. The
/// requests have their own names, because a leader of an earlier release would apply the search to all runs.
/// </remarks>
internal sealed class BatchItemHandler(
    IRunStore store, RunReader reader, BulkRunChanger runs, BatchUnpacker unpacker, JobWriter writer,
    BackgroundHandlerRegistry handlers, TimeProvider clock)
    : IRequestHandler<SearchBatchItems, IReadOnlyList<JobRun>>, IRequestHandler<ChangeBatchItems, int>
{
    private const int MaxReadAtOnce = 500;

    private static readonly ItemOutcome[] Unfinished = [ItemOutcome.Pending, ItemOutcome.Failed, ItemOutcome.Stopped];

    private static readonly CatgaError NothingToRetry = CatgaError.Conflict(
        "None of the items can be retried. They were discarded or have expired, or the application got RunFailed or "
        + "RunStopped for them and may have compensated. If these events only report, add "
        + "[Background(AllowsRetryAfterFailureEvent = true)] to the command's handler.");

    public async ValueTask<CatgaResult<IReadOnlyList<JobRun>>> HandleAsync(
        SearchBatchItems request, CancellationToken cancellationToken)
    {
        RunSearch search = TenantRunHandler.Restrict(request.Search, request.Tenant);
        if (await FindBatchAsync(search, cancellationToken).ConfigureAwait(false) is not { } run)
            return BatchRuns.NotFound(search.BatchId!.Value);

        StoredBatch batch = StoredBatch.Read(run);
        ItemOutcome[] outcomes = batch.ReadOutcomes();
        if ((search.After is { } after ? batch.IndexOf(after, outcomes.Length) + 1 : 0) is not { } start)
            return CatgaError.Invalid($"The run {search.After} is not an item of the batch.");

        IEnumerable<Guid> ids = await FindFewAsync(search, cancellationToken).ConfigureAwait(false) is { } few
            ? from id in few
              let index = batch.IndexOf(id, outcomes.Length)
              where index >= start
              orderby index
              select id
            : batch.FindItems(outcomes, start, OutcomesOf(search.State));
        List<JobRun> page = await ReadAsync(ids, search, search.Reach, cancellationToken)
            .Skip(search.Skip).Take(search.Max).Select(item => BatchRuns.NameIn(item, run))
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        return await reader.ShowAsync(page, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<CatgaResult<int>> HandleAsync(ChangeBatchItems request, CancellationToken cancellationToken)
    {
        StrongBox<int> changed = new();
        ChangeRuns change = new(TenantRunHandler.Restrict(request.Search, request.Tenant), request.Action);
        return await ChangeAsync(change, changed, cancellationToken).ConfigureAwait(false) is { } error
            ? error
            : changed.Value;
    }

    /// <summary>Changes the items that match a search, and adds them to a count. Returns the error, if any.</summary>
    internal async Task<CatgaError?> ChangeAsync(
        ChangeRuns request, StrongBox<int> changed, CancellationToken cancellationToken)
    {
        (RunSearch search, RunAction action) = request;
        if (await FindBatchAsync(search, cancellationToken).ConfigureAwait(false) is not { } batch)
            return BatchRuns.NotFound(search.BatchId!.Value);

        await unpacker.UnpackAllAsync(cancellationToken).ConfigureAwait(false);
        if (action == RunAction.RetryNow)
            return await RetryAsync(batch, search, changed, cancellationToken).ConfigureAwait(false);

        IEnumerable<Guid> ids = StoredBatch.Read(batch).FindItems(Unfinished);
        await runs.ChangeAsync(ids, search, action, changed, cancellationToken).ConfigureAwait(false);
        return null;
    }

    private static ItemOutcome[] OutcomesOf(JobRunState? state) =>
        state is null ? Enum.GetValues<ItemOutcome>() : [BatchScan.ToOutcome(state)];

    private async Task<CatgaError?> RetryAsync(
        JobRun batch, RunSearch search, StrongBox<int> changed, CancellationToken cancellationToken)
    {
        bool isWhole = search is { Id: null, State: null, IsRetried: null, Queue: null, Name: null, Text: null }
            && search.Owner is null;
        if (isWhole && !await TryContinueAsync(search, cancellationToken).ConfigureAwait(false))
            return JobChangeHandler.KeepsChanging;

        StoredBatch stored = StoredBatch.Read(batch);
        if (!isWhole && BatchRuns.IsStopRequested(batch) && stored.FindItems(ItemOutcome.Pending).Any())
        {
            return CatgaError.Conflict(
                "The batch is still stopping, and would stop these items again. Wait until it has stopped, or retry "
                + "the whole batch.");
        }

        List<JobRun> ended = [];
        List<Guid> backingOff = [];
        Dictionary<string, bool> resumable = [];
        bool hasRefused = isWhole && stored.FindItems(ItemOutcome.Failed, ItemOutcome.Stopped).Any();
        await foreach (JobRun item in
            ReadAsync(stored.FindItems(Unfinished), search, MaxReadAtOnce, cancellationToken).ConfigureAwait(false))
        {
            if (item.IsRetried)
                backingOff.Add(item.Id);
            if (item.State is not (JobRunState.Failed or JobRunState.Cancelled))
                continue;
            if (item.State == JobRunState.Cancelled && !resumable.ContainsKey(item.Message))
                resumable[item.Message] = await MayResumeAsync(item, cancellationToken).ConfigureAwait(false);

            // Without their times, the items keep their order.
            if (item.State == JobRunState.Failed ? handlers.MayRetry(item) : resumable[item.Message])
                ended.Add(BulkRetryOrder.Outline(item) with { DueAt = default, StartAt = default, EndedAt = null });
            else
                hasRefused = true;
        }

        BulkRetryOrder order = new(ended, JobPlanner.Round(clock.GetUtcNow())) { Batch = batch };
        await runs.RetryAsync(order, changed, cancellationToken).ConfigureAwait(false);
        await runs.ChangeAsync(backingOff, new() { IsRetried = true }, RunAction.RetryNow, changed, cancellationToken)
            .ConfigureAwait(false);
        return hasRefused && ended.Count + backingOff.Count == 0 ? NothingToRetry : null;
    }

    // A stop in progress would stop the retried items again. And a replica of an earlier release ends a batch that was
    // retried without waiting for its items.
    private async Task<bool> TryContinueAsync(RunSearch search, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            if (await FindBatchAsync(search, cancellationToken).ConfigureAwait(false) is not { } batch
                || (batch.EndedAt is null && !BatchRuns.IsStopRequested(batch))
                || !StoredBatch.Read(batch).FindItems(ItemOutcome.Pending).Any()
                || BatchRuns.Reopen(batch with { Error = null }, [], clock.GetUtcNow()) is not { } open
                || await store.SaveAsync(new() { Runs = [open] }, cancellationToken).ConfigureAwait(false))
            {
                store.Announce(BatchRuns.Queue);
                return true;
            }
        }

        return false;
    }

    // A handler of the stop event may have compensated for the item.
    private async Task<bool> MayResumeAsync(JobRun item, CancellationToken cancellationToken) =>
        handlers.SettingsOf(item).AllowsRetryAfterFailureEvent
        || await writer.AddEventsAsync(new() { Runs = [item with { NeedsStopEvent = true }] }, cancellationToken)
            .ConfigureAwait(false) is { Runs: [_] };

    private async Task<JobRun?> FindBatchAsync(RunSearch search, CancellationToken cancellationToken) =>
        (await store.FindRunsAsync([search.BatchId!.Value], cancellationToken).ConfigureAwait(false))
            .FirstOrDefault(BatchRuns.IsBatch);

    // A batch does not know which pending items are running or being retried, but all runs in these states are
    // usually few. Returns null if the batch's outcomes are the better source.
    private async Task<IEnumerable<Guid>?> FindFewAsync(RunSearch search, CancellationToken cancellationToken)
    {
        if (search.Id is { } id)
            return [id];
        if (search is not ({ State: JobRunState.Running } or { IsRetried: true }))
            return null;

        RunSearch all = search with { State = search.State ?? JobRunState.Waiting, Skip = 0, Max = MaxReadAtOnce };
        IReadOnlyList<JobRun> found =
            await store.SearchAsync(all with { OmitsContent = true }, cancellationToken).ConfigureAwait(false);
        return found.Count < MaxReadAtOnce ? found.Select(run => run.Id) : null;
    }

    /// <summary>Lazily reads the items that match a search, in the order of the IDs.</summary>
    private async IAsyncEnumerable<JobRun> ReadAsync(
        IEnumerable<Guid> ids, RunSearch search, int expected,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        int first = int.Min(expected, MaxReadAtOnce);
        foreach (Guid[] some in ids.Take(first).Chunk(first).Concat(ids.Skip(first).Chunk(MaxReadAtOnce)))
        {
            IReadOnlyList<JobRun> found = await store.FindRunsAsync(some, cancellationToken).ConfigureAwait(false);
            foreach (JobRun item in some.Join(found, id => id, run => run.Id, (_, run) => run).Where(search.Matches))
                yield return item;
        }
    }
}

[MessageName("catga.jobs.search_batch_items")]
internal sealed record SearchBatchItems(RunSearch Search, Tenant? Tenant) : IRequest<IReadOnlyList<JobRun>>;

[MessageName("catga.jobs.change_batch_items")]
internal sealed record ChangeBatchItems(RunSearch Search, RunAction Action, Tenant? Tenant) : IRequest<int>;
