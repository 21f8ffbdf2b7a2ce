using System.Text;
using Catga.Dashboard.Lists;
using Catga.Delivery;
using Catga.Jobs;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Dashboard.Jobs;

/// <summary>Searches, opens and changes the runs of jobs, and of enqueued and delayed commands.</summary>
internal sealed class RunList(IJobScheduler scheduler, BackgroundHandlerRegistry? handlers, TimeProvider clock)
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

    public async ValueTask<CatgaResult<SearchResultPage>> FindAsync(
        ListSearch search, CancellationToken cancellationToken)
    {
        RunSearch runs = await TranslateAsync(search, cancellationToken).ConfigureAwait(false);
        CatgaResult<IReadOnlyList<JobRun>> found =
            await scheduler.FindRunsAsync(runs, cancellationToken).ConfigureAwait(false);
        if (!found.IsSuccess)
            return found.Error;

        ListItem[] items = [.. found.Value.Take(IRunOrMessageList.PartSize).Select(Describe)];
        long? next = found.Value.Count > IRunOrMessageList.PartSize ? runs.Skip + IRunOrMessageList.PartSize : null;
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
        if (BatchRuns.IsBatch(run))
            return BatchView.Open(run, Describe(run));
        return new ListItemDetails(
            Describe(run),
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
            run.TraceId);
    }

    public async ValueTask<CatgaResult<int>> ChangeAsync(
        OperatorAction action, ListSearch search, CancellationToken cancellationToken)
    {
        RunSearch runs = await TranslateAsync(search, cancellationToken).ConfigureAwait(false);
        return action switch
        {
            OperatorAction.Retry => await scheduler.RetryRunsAsync(runs, cancellationToken).ConfigureAwait(false),
            OperatorAction.Stop => await scheduler.StopRunsAsync(runs, cancellationToken).ConfigureAwait(false),
            _ => await scheduler.DiscardRunsAsync(runs, cancellationToken).ConfigureAwait(false),
        };
    }

    private static string? HandlerOf(JobRun run) =>
        run.IsDelivery && run.Message.Split(EventTarget.Separator, 2) is [_, var handler] ? handler : null;

    private static ItemState StateOf(JobRun run) => run.State switch
    {
        JobRunState.Waiting => run.Failures > 0 ? ItemState.Retried : ItemState.Waiting,
        JobRunState.Running => ItemState.Running,
        JobRunState.Succeeded => ItemState.Succeeded,
        JobRunState.Failed => ItemState.Failed,
        JobRunState.Skipped => ItemState.Skipped,
        JobRunState.Missed => ItemState.Missed,
        _ => ItemState.Stopped,
    };

    private async Task<RunSearch> TranslateAsync(ListSearch search, CancellationToken cancellationToken)
    {
        // Text in the form of an ID can also be a value in the content, such as a customer ID.
        bool isId = Guid.TryParse(search.Text, out Guid id)
            && (await scheduler.FindRunAsync(id, cancellationToken).ConfigureAwait(false)).IsSuccess;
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
            Text = isId ? null : search.Text,
            Id = search.Id ?? (isId ? id : null),
            Skip = (int)long.Min(search.From, MaxSkipped),
            Max = IRunOrMessageList.PartSize + 1,
        };
    }

    private ListItem Describe(JobRun run) =>
        BatchRuns.IsBatch(run) ? BatchView.Describe(run, DescribeRun(run))
        : BatchRuns.IsPage(run) ? BatchView.DescribePage(DescribeRun(run))
        : DescribeRun(run);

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
