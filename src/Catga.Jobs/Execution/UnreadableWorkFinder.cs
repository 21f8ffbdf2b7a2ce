using System.Text;
using Catga.Delivery;
using Catga.Jobs.Batches;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Messaging.Values;
using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs.Execution;

/// <summary>Reads the waiting work as its handlers would get it, and collects what cannot be read.</summary>
internal sealed class UnreadableWorkFinder(
    IRunStore store, BackgroundHandlerRegistry handlers, StoredCommandReader commands, MessageReader reader,
    IServiceProvider services, TimeProvider clock)
{
    private const int PageSize = 200;

    private static readonly RunStage[] WaitingStages = [RunStage.Ready, RunStage.AsksForKey, RunStage.Blocked];

    /// <summary>Reads at most <paramref name="max"/> runs, and as many jobs and messages.</summary>
    internal async Task<IReadOnlyList<UnreadableWork>> FindAsync(int max, CancellationToken cancellationToken)
    {
        Findings found = new();
        await CheckRunsAsync(found, max, cancellationToken).ConfigureAwait(false);
        await CheckJobsAsync(found, max, cancellationToken).ConfigureAwait(false);
        await CheckOutboxAsync(found, max, cancellationToken).ConfigureAwait(false);
        return [.. found.All.OrderBy(work => work.Name, StringComparer.Ordinal)];
    }

    private async Task CheckRunsAsync(Findings found, int max, CancellationToken cancellationToken)
    {
        IReadOnlyList<RunCount> counts =
            await store.CountAsync(clock.GetUtcNow(), cancellationToken).ConfigureAwait(false);
        string[] queues =
            [.. counts.Where(each => each.State == JobRunState.Waiting).Select(each => each.Queue).Distinct()];
        foreach (RunQuery query in queues.SelectMany(
            _ => WaitingStages, (queue, stage) => new RunQuery(queue, stage, max / queues.Length)))
        {
            foreach (Guid[] page in (await store.Queues.FindIdsAsync(query, cancellationToken).ConfigureAwait(false))
                .Chunk(PageSize))
            {
                foreach (JobRun run in (await store.FindRunsAsync(page, cancellationToken).ConfigureAwait(false))
                    .SelectMany(Unpack))
                    Check(run, run.DueAt, found);
            }
        }
    }

    private static List<JobRun> Unpack(JobRun run) =>
        BatchRuns.IsPage(run) ? BatchPage.Read(run).Unpack()
        : !BatchRuns.IsBatch(run) ? [run]
        : StoredBatch.Read(run).Final is { } final ? [final] : [];

    private async Task CheckJobsAsync(Findings found, int max, CancellationToken cancellationToken)
    {
        for (string? after = null; max > 0; max -= PageSize)
        {
            IReadOnlyList<JobRecord> page =
                await store.ReadJobsAsync(after, PageSize, cancellationToken).ConfigureAwait(false);

            // Each release replaces the jobs that its code declares.
            foreach (JobRecord job in page.Where(job => job.IsCreatedAtRunTime))
                Check(JobPlanner.Create(job, due: default), job.NextRun, found);
            if (page.Count < PageSize)
                return;
            after = page[^1].Name;
        }
    }

    private async Task CheckOutboxAsync(Findings found, int max, CancellationToken cancellationToken)
    {
        if (services.GetService<IOutboxStore>() is not IListedOutbox { List: var outbox })
            return;

        EventTargetResolver events = services.GetRequiredService<EventTargetResolver>();
        foreach (MessageState state in (MessageState[])[MessageState.Waiting, MessageState.Retried])
        {
            for (long after = 0; max > 0
                && await outbox.ReadAsync(state, after, PageSize, cancellationToken)
                    .ConfigureAwait(false) is [.., var last] page;
                (after, max) = (last.Position, max - page.Count))
            {
                foreach (OutboxMessage message in page.Select(each => each.Message)
                    .Where(each => events.Of(each.Name) is not []))
                {
                    if (FindProblem(() => reader.Read(message)) is { } problem)
                        found.Add(new(message.Name, problem) { FirstDue = message.CreatedAt });
                }
            }
        }
    }

    private void Check(JobRun run, DateTimeOffset? due, Findings found)
    {
        if (handlers.Find(run.Message) is { } handler)
        {
            if (FindProblem(() => commands.Read(run, handler.Target, Encoding.UTF8.GetBytes(run.Content)))
                is { } problem)
                found.Add(new(run.Message, problem) { FirstDue = due, Queue = handler.Settings.Queue });
        }
        else if (!run.IsDelivery)
        {
            const string Problem = "This application has no handler for it. If the command was renamed, give it its "
                + "old name with [MessageName].";
            found.Add(new(run.Message, Problem) { FirstDue = due, LacksHandler = true });
        }
    }

    // Any other exception, such as that of a constructor, fails the run in the usual way.
    private static string? FindProblem(Func<object> read)
    {
        try
        {
            _ = read();
            return null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return UnreadableValueException.In(failure)?.Message;
        }
    }

    private sealed class Findings
    {
        private const int MaxProblems = 100;

        private readonly Dictionary<(string Name, string Problem), UnreadableWork> _found = [];

        internal IEnumerable<UnreadableWork> All => _found.Values;

        internal void Add(UnreadableWork work)
        {
            if (_found.GetValueOrDefault((work.Name, work.Problem)) is { } known)
                work = known with { FirstDue = new[] { known.FirstDue, work.FirstDue }.Min() };
            if (work.Count > 0 || _found.Count < MaxProblems)
                _found[(work.Name, work.Problem)] = work with { Count = work.Count + 1 };
        }
    }
}
