using System.Data.Common;
using System.Diagnostics;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>The queues in the application's database.</summary>
internal sealed class DatabaseQueueStore(ApplicationDatabase database, CurrentTransaction current, RunClaimer claims)
    : IQueueStore
{
    private const int MaxRemovedAtOnce = 5_000;

    public required Dialect Dialect { get; init; }

    public required BulkInsertion Bulk { get; init; }

    public bool WaitsForHandlers => Dialect.HasOneWriter;

    public IHeartbeatStore? Heartbeats { get; init; }

    public Guid CreateId(DateTimeOffset now) => Dialect.CreateId(now);

    public async ValueTask<IReadOnlyList<JobRun>> FindAsync(RunQuery query, CancellationToken cancellationToken)
    {
        List<WorkRow> rows = await database.RunAsync(
            (context, token) => Rows(context, query).OrderBy(run => run.StartAt).Take(query.Max).ToListAsync(token),
            cancellationToken).ConfigureAwait(false);
        return [.. rows.Select(row => row.ToRun())];
    }

    public async ValueTask<IReadOnlyList<Guid>> FindIdsAsync(RunQuery query, CancellationToken cancellationToken) =>
        await database.RunAsync(
            (context, token) =>
                Rows(context, query).OrderBy(run => run.StartAt).Take(query.Max).Select(run => run.Id)
                    .ToListAsync(token),
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)>> PeekAsync(
        string queue, IReadOnlyList<string> except, CancellationToken cancellationToken)
    {
        DateTimeOffset? from = claims.Backlogs.FindEnd(queue, except);
        long start = Stopwatch.GetTimestamp();
        RepeatedQuery peek = new(
            from is null ? string.Join('\n', ["peek", queue, .. except]) : null,
            context => RunQuery.NeedWorker
                .Select(stage => RunQuery.ToPeek(queue, stage, except))
                .Select(query => Rows(context, query, isPoll: true)
                    .OrderBy(run => run.StartAt).Take(1).Select(run => new { run.Stage, run.StartAt }))
                .Aggregate(Queryable.Concat));
        IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)> first = await ReadQuietlyAsync(
            peek,
            static row => ((RunStage)row.GetInt32(0), new DateTimeOffset(row.GetDateTime(1).Ticks, TimeSpan.Zero)),
            cancellationToken).ConfigureAwait(false);
        claims.RecordPoll(queue, first);

        DateTimeOffset? own =
            first.Where(each => each.Stage == RunStage.Ready).Min(each => (DateTimeOffset?)each.StartAt);
        if (from is null && claims.Backlogs.NeedsCount(queue, except))
        {
            DateTimeOffset end = claims.Backlogs.LimitCount(Stopwatch.GetElapsedTime(start), own);

            // In a paused queue, the poll has not seen this worker's runs, so nothing counts.
            RunQuery earlier = new(queue, RunStage.Ready, 1) { Until = end, IsForWorker = true };
            RepeatedQuery count = new(
                Name: null,
                context => Rows(context, earlier).OrderBy(run => run.StartAt)
                    .Skip(ExcludedBacklogs.MinRuns).Take(1).Select(run => run.StartAt));
            IReadOnlyList<bool> found =
                await ReadQuietlyAsync(count, static _ => true, cancellationToken).ConfigureAwait(false);
            claims.Backlogs.Record(queue, except, found.Count > 0 ? end : null);
        }

        return first;
    }

    public async ValueTask<IReadOnlyList<JobRun>?> TryClaimAsync(
        RunQuery query, string worker, string node, CancellationToken cancellationToken)
    {
        // A busy worker claims without polling, and only a poll finds the end of a backlog.
        if (claims.Backlogs.NeedsCount(query.Queue, query.Except))
            await PeekAsync(query.Queue, query.Except, cancellationToken).ConfigureAwait(false);

        return await claims.TryClaimAsync(query, worker, node, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask<bool> TryAddAllAsync(JobChanges changes, CancellationToken cancellationToken) =>
        new(Bulk.TryAddAsync(changes, cancellationToken));

    public ValueTask<bool> TryEndAsync(JobRun ended, NextRunClaimRequest? nextClaim = null) =>
        TransactionalRunCompletion.TryEndAsync(current.Transaction!, ended, nextClaim);

    public async ValueTask<IReadOnlyList<RunClaim>> ReadClaimsAsync(CancellationToken cancellationToken) =>
        await database.RunAsync(RunQueries.ReadClaimsAsync, cancellationToken).ConfigureAwait(false);

    public ValueTask<IReadOnlyList<CoordinationRecord>> ReadCoordinationRecordsAsync(
        CancellationToken cancellationToken) => ReadQuietlyAsync(
        new("coordination records", static context => context.Set<WorkMarkRow>()
            .Select(mark => new { mark.Name, mark.Version, mark.Progress, mark.SilentMilliseconds })),
        static row => new CoordinationRecord(
            row.GetString(0), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2), row.GetInt32(3)),
        cancellationToken);

    public async ValueTask RemoveAsync(RunQuery query, int kept, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = database.Open(out DbContext context);
        await using (scope.ConfigureAwait(false))
        {
            if (await FindTimeAsync(Rows(context, query).OrderByDescending(run => run.StartAt).Skip(kept))
                .ConfigureAwait(false) is not { } newest)
            {
                return;
            }

            // Short statements hold few locks, and finish within the command timeout.
            for (DateTime? part = DateTime.MinValue; part is not null;)
            {
                IQueryable<WorkRow> old = Rows(context, query).Where(run => run.StartAt <= newest);
                part =
                    await FindTimeAsync(old.OrderBy(run => run.StartAt).Skip(MaxRemovedAtOnce)).ConfigureAwait(false);
                DateTime until = part ?? newest;
                await old.Where(run => run.StartAt <= until).DeleteAsync<WorkRow, Guid>(context, cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        // An idle process also trims its history.
        async Task<DateTime?> FindTimeAsync(IQueryable<WorkRow> rows) => await context
            .ReadQuietlyAsync(_ => rows.Select(run => run.StartAt).Take(1), r => r.GetDateTime(0), cancellationToken)
            .ConfigureAwait(false) is [var time] ? DateTime.SpecifyKind(time, DateTimeKind.Utc) : null;
    }

    private IQueryable<WorkRow> Rows(DbContext context, RunQuery query, bool isPoll = false)
    {
        // A later poll finds a run that is locked now. Decisions about keys need all runs.
        bool maySkip = isPoll || query is { Stage: RunStage.Ready, Keys: null, IsOfHolders: false, IsOfOpen: false };
        string queue = query.Queue;
        int stage = (int)query.Stage;
        IQueryable<WorkRow> rows =
            TableStatements.Query<WorkRow>(context, maySkip ? context.Dialect().SkipLocked : null).AsNoTracking();
        rows = query.IsOfHolders
            ? rows.Where(run => run.Stage == (int)RunStage.Ready || run.Stage == (int)RunStage.Running
                || run.Stage == (int)RunStage.ReturnsKey)
            : query.IsOfOpen ? rows.Where(run => run.Stage <= (int)RunStage.Running)
            : rows.Where(run => run.Stage == stage);

        // A key includes its queue. A condition on the queue could make the server scan the whole queue.
        rows = query.Keys switch
        {
            null => rows.Where(run => run.Queue == queue),
            [var key] => rows.Where(run => run.Key == key),
            var keys => rows.Where(run => keys.Contains(run.Key!)),
        };
        if (query.IsForWorker)
        {
            string pause = CoordinationRecord.PauseOf(queue);
            rows = rows.Where(_ => !context.Set<WorkMarkRow>().Any(mark => mark.Name == pause));
            if (claims.Backlogs.FindEnd(queue, query.Except) is { UtcDateTime: var from })
                rows = rows.Where(run => run.StartAt >= from);
        }

        if (query.KeepsStoppedItems)
        {
            rows = rows.Where(run => run.State != (int)JobRunState.Cancelled || run.Headers == null
                || !run.Headers.Contains(JobRun.BatchHeader));
        }

        if (query.Until is { UtcDateTime: var until })
            rows = rows.Where(run => run.StartAt <= until);
        return query.Except is { Count: > 0 } except ? rows.Where(run => !except.Contains(run.Message)) : rows;
    }

    private async ValueTask<IReadOnlyList<T>> ReadQuietlyAsync<T>(
        RepeatedQuery query, Func<DbDataReader, T> read, CancellationToken cancellationToken) =>
        await database.RunAsync((context, token) => context.ReadQuietlyAsync(query, read, token), cancellationToken)
            .ConfigureAwait(false);
}
