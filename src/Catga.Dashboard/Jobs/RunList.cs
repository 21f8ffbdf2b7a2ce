using System.Text;
using Catga.Dashboard.Lists;
using Catga.Delivery;
using Catga.Jobs;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Operating;
using Catga.Jobs.Planning;

namespace Catga.Dashboard.Jobs;

/// <summary>Searches, opens and changes the runs of jobs, and of enqueued and delayed commands.</summary>
internal sealed class RunList(
    IJobScheduler scheduler, TimeProvider clock, BackgroundHandlerRegistry? handlers = null, RunSearcher? bulk = null)
    : IRunOrMessageList
{
    /// <summary>The limit of <see cref="RunSearch.Skip"/>.</summary>
    private const int MaxSkipped = 10_000;

    public IReadOnlyList<OperatorAction> FindActs(ItemState state) => state switch
    {
        ItemState.Failed => [OperatorAction.Retry, OperatorAction.Discard],
        ItemState.Retried => [OperatorAction.Retry, OperatorAction.Stop],
        ItemState.Waiting or ItemState.Running => [OperatorAction.Stop],
        _ => [],
    };

    public IReadOnlyList<OperatorAction> FindActs(ListSearch search) => search switch
    {
        { State: null, Batch: not null } => [OperatorAction.Retry, OperatorAction.Stop],
        { State: ItemState.Stopped, Batch: not null } => [OperatorAction.Retry],
        { State: { } state } => FindActs(state),
        _ => [OperatorAction.Stop],
    };

    public async ValueTask<CatgaResult<SearchResultPage>> FindAsync(
        ListSearch search, CancellationToken cancellationToken)
    {
        RunSearch runs = await TranslateAsync(search, cancellationToken).ConfigureAwait(false);
        CatgaResult<IReadOnlyList<JobRun>> found =
            await scheduler.FindRunsAsync(runs, cancellationToken).ConfigureAwait(false);
        if (!found.IsSuccess)
            return found.Error;

        // A search of all states for the ID of a batch shows the batch above its items.
        List<ListItem> items = [];
        if (search is { State: null, Batch: null, After: null } && runs.BatchId is { } id
            && await scheduler.FindRunAsync(id, cancellationToken).ConfigureAwait(false) is { IsSuccess: true } batch)
        {
            items.Add(await DescribeAsync(batch.Value, cancellationToken).ConfigureAwait(false));
        }

        foreach (JobRun run in found.Value.Take(IRunOrMessageList.PartSize).Where(run => IsMatch(run, runs)))
            items.Add(await DescribeAsync(run, cancellationToken).ConfigureAwait(false));
        if (found.Value.Count <= IRunOrMessageList.PartSize)
            return new SearchResultPage(items, Next: null);
        if (runs.BatchId is not null)
            return new SearchResultPage(items, Next: null) { After = items[^1].Id };

        long next = runs.Skip + IRunOrMessageList.PartSize;
        return new SearchResultPage(items, next > MaxSkipped ? null : next)
        {
            Limit = next > MaxSkipped ? "There are more runs. Use the search box to find them." : null,
        };
    }

    public async ValueTask<CatgaResult<ListItemDetails>> OpenAsync(Guid id, CancellationToken cancellationToken)
    {
        CatgaResult<JobRun> found = await scheduler.FindRunAsync(id, cancellationToken).ConfigureAwait(false);
        if (!found.TryGetValue(out JobRun? run, out CatgaError? error))
            return error;

        ListItem item = await DescribeAsync(run, cancellationToken).ConfigureAwait(false);
        if (BatchRuns.IsBatch(run))
            return BatchView.Open(run, item);
        return new ListItemDetails(
            item,
            [
                new("Handler", HandlerOf(run)),
                new("Due", At: run.DueAt),
                new("Began", At: run.BeganAt),
                new("Ended", At: run.EndedAt),
                new("Next attempt", At: StateOf(run) == ItemState.Retried ? run.StartAt : null),
                new("Replica", run.Node),
                new("Queue", run.Queue),
                new("Job", run.Job),
                new("Key", run.Key),
                new("Caller", run.Caller),
                new("Full name", run.Message),
                new("ID", $"{run.Id}"),
                new("Trace ID", run.TraceId),
            ],
            MessageContentFormatter.ForOpened(Encoding.UTF8.GetBytes(run.Content)),
            run.Error,
            run.StackTrace,
            run.Headers,
            run.TraceId)
        {
            Related = run.BatchId is { } batch ? [new($"Batch {batch}", $"#runs/{batch}")] : null,
        };
    }

    public async ValueTask<CatgaResult<int>> ChangeAsync(
        OperatorAction action, ListSearch search, Action<int> report, CancellationToken cancellationToken)
    {
        RunSearch runs = await TranslateAsync(search, cancellationToken).ConfigureAwait(false);
        if (bulk is not null && runs.Id is null)
        {
            RunAction change = action switch
            {
                OperatorAction.Retry => RunAction.RetryNow,
                OperatorAction.Stop => RunAction.Stop,
                _ => RunAction.Discard,
            };
            return await bulk.ChangeAsync(runs, change, report, cancellationToken).ConfigureAwait(false);
        }

        return action switch
        {
            OperatorAction.Retry => await scheduler.RetryRunsAsync(runs, cancellationToken).ConfigureAwait(false),
            OperatorAction.Stop => await scheduler.StopRunsAsync(runs, cancellationToken).ConfigureAwait(false),
            _ => await scheduler.DiscardRunsAsync(runs, cancellationToken).ConfigureAwait(false),
        };
    }

    internal static ItemState StateOf(JobRun run) => run.State switch
    {
        JobRunState.Waiting => run.Failures > 0 ? ItemState.Retried : ItemState.Waiting,
        JobRunState.Running => ItemState.Running,
        JobRunState.Succeeded => ItemState.Succeeded,
        JobRunState.Failed => ItemState.Failed,
        JobRunState.Skipped => ItemState.Skipped,
        JobRunState.Missed => ItemState.Missed,
        _ => ItemState.Stopped,
    };

    private static string? HandlerOf(JobRun run) =>
        run.IsDelivery && run.Message.Split(EventTarget.Separator, 2) is [_, var handler] ? handler : null;

    // The content of a batch is compressed, and its run also succeeds if items have failed.
    private static bool IsMatch(JobRun run, RunSearch search) => run.Queue != BatchRuns.Queue
        || ((search.Text is null || BatchRuns.HasText(run, search.Text))
            && (search.State != JobRunState.Succeeded || BatchRuns.ReadStatus(run).State == JobRunState.Succeeded));

    private async Task<RunSearch> TranslateAsync(ListSearch search, CancellationToken cancellationToken)
    {
        // Text in the form of an ID can also be a value in the content, such as a customer ID.
        JobRun? named = Guid.TryParse(search.Text, out Guid id)
            && await scheduler.FindRunAsync(id, cancellationToken).ConfigureAwait(false) is { IsSuccess: true } found
                ? found.Value
                : null;
        bool isBatch = named is not null && BatchRuns.IsBatch(named);
        return new()
        {
            State = search.State switch
            {
                null => null,
                ItemState.Waiting or ItemState.Retried => JobRunState.Waiting,
                ItemState.Running => JobRunState.Running,
                ItemState.Succeeded => JobRunState.Succeeded,
                ItemState.Failed => JobRunState.Failed,
                ItemState.Skipped => JobRunState.Skipped,
                ItemState.Missed => JobRunState.Missed,
                _ => JobRunState.Cancelled,
            },
            IsRetried = search.State switch { ItemState.Retried => true, ItemState.Waiting => false, _ => null },
            Queue = search.Queue,
            Name = search.Name,
            Tenant = search.Tenant?.Id,
            Text = named is null ? search.Text : null,
            Id = search.Id ?? (isBatch ? null : named?.Id),
            BatchId = isBatch ? id : search.Batch,
            After = search.After,
            Skip = (int)long.Clamp(search.From, 0, MaxSkipped),
            Max = IRunOrMessageList.PartSize + 1,
        };
    }

    private async Task<ListItem> DescribeAsync(JobRun run, CancellationToken cancellationToken)
    {
        if (!BatchRuns.IsBatch(run))
            return BatchRuns.IsPage(run) ? BatchView.DescribePage(DescribeRun(run)) : DescribeRun(run);

        ListItem? next = null;
        foreach (Guid id in StoredBatch.Read(run).FindItems(ItemOutcome.Pending).Take(1))
        {
            CatgaResult<JobRun> item = await scheduler.FindRunAsync(id, cancellationToken).ConfigureAwait(false);
            next = item.IsSuccess ? DescribeRun(item.Value) : null;
        }

        return BatchView.Describe(run, DescribeRun(run), next);
    }

    private ListItem DescribeRun(JobRun run)
    {
        ItemState state = StateOf(run);
        RunProgress? progress = state == ItemState.Running ? run.Progress : null;
        bool lacksHandler = run is { IsDelivery: true, State: JobRunState.Waiting }
            && handlers is not null && handlers.Find(run.Message) is null;
        bool isFinal = state == ItemState.Failed && handlers?.MayRetry(run) == false;
        return new()
        {
            Id = run.Id,
            Name = run.Job.Length > 0 ? TenantJobs.ChosenName(run.Job) : run.Message,
            Headers = run.Headers,
            Batch = run.BatchId,
            State = state,
            Place = state == ItemState.Running ? $"on {run.Node}"
                : string.IsNullOrEmpty(run.Queue) ? null : $"queue {run.Queue}",
            Time = state switch
            {
                ItemState.Waiting => new("due", At: run.StartAt),
                ItemState.Retried => new("next attempt", At: run.StartAt),
                ItemState.Running => new("began", At: run.BeganAt ?? run.StartAt),
                _ => new("ended", At: run.EndedAt ?? run.DueAt),
            },
            Attempts = run.Starts,
            Content = MessageContentFormatter.ForList(Encoding.UTF8.GetBytes(run.Content)),
            Error = MessageContentFormatter.Shorten(run.Error),
            Activity = (state, run) switch
            {
                (ItemState.Running, { IsStopping: true }) => "A stop was requested, but its handler is still running.",
                _ when lacksHandler => "It is waiting for a process that has its handler. This process does not.",
                _ when isFinal => "It cannot be retried, because the application got its failure event.",
                (ItemState.Waiting, { IsBlocked: true }) => "It is waiting for an earlier run with the same key.",
                _ => MessageContentFormatter.Shorten(progress?.Text),
            },
            Percent = progress?.Percent,
            Acts = state switch
            {
                ItemState.Running when run.IsStopping => [],
                _ when isFinal => [OperatorAction.Discard],
                _ when lacksHandler => [.. FindActs(state), OperatorAction.Retire],
                ItemState.Waiting when run.StartAt > clock.GetUtcNow() => [OperatorAction.Start, .. FindActs(state)],
                _ => FindActs(state),
            },
        };
    }
}
