using System.Collections.Concurrent;
using System.Data.Common;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>
/// Claims runs in one round trip, so that workers never wait for each other or hold locks while frozen.
/// </summary>
internal sealed class RunClaimer(
    ApplicationDatabase database, CurrentTransaction current, EnqueueAndClaimBatcher? batcher, TimeProvider clock)
{
    private readonly ConcurrentDictionary<string, QueueCursor> _cursors = new(StringComparer.Ordinal);

    internal ExcludedBacklogs Backlogs { get; } = new(clock);

    /// <summary>Returns null if the database has no such statement.</summary>
    internal Task<IReadOnlyList<JobRun>?> TryClaimAsync(
        RunQuery query, string worker, string node, CancellationToken cancellationToken) =>
        database.RunAsync((context, token) => ClaimAsync(context, query, worker, node, token), cancellationToken);

    /// <summary>Stores a new run in the shared batch, and claims it if it is next. Returns the stored run.</summary>
    internal async Task<JobRun?> TryAddAndClaimAsync(
        DbContext context, JobRun run, IFreeSlot slot, CancellationToken cancellationToken)
    {
        // The interceptors of the application would not see the claim.
        if (BatchTable.Find(context, typeof(WorkRow)) is not { IsUnmodified: true } table
            || new BatchingCapabilities(context).HasOtherInterceptors)
        {
            return null;
        }

        return await slot.TryUseAsync(run, SendAsync).ConfigureAwait(false);

        async Task<JobRun?> SendAsync(NewRunClaimRequest request)
        {
            if (Backlogs.NeedsCount(request.Due.Queue, request.Due.Except))
                return null;

            int? starts = null;
            Statement statement = CreateAddAndClaim(context, table, run, request);
            if (!await batcher!.TrySendAsync([statement], ReadAsync, cancellationToken).ConfigureAwait(false)
                || starts is null)
            {
                return null;
            }

            // Reading the row back would delay the handler noticeably.
            JobRun stored = starts == 0
                ? run
                : run.Claim(request.Worker, request.Node, request.Due.Until!.Value) with { Version = 1 };
            RecordStored(stored);
            return WorkRow.Create(stored).ToRun();

            async Task ReadAsync(DbDataReader rows) =>
                starts = await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false) ? rows.GetInt32(0) : null;
        }
    }

    /// <summary>Records the first runs that a poll of the whole queue has found.</summary>
    internal void RecordPoll(string queue, IEnumerable<(RunStage Stage, DateTimeOffset StartAt)> first)
    {
        if (!_cursors.TryGetValue(queue, out QueueCursor? cursor))
            return;

        cursor.RecordPoll();
        foreach ((_, DateTimeOffset startAt) in first.Where(each => each.Stage == RunStage.Ready))
            cursor.Include(startAt);
    }

    /// <summary>Records a run that this process has stored.</summary>
    internal void RecordStored(JobRun run)
    {
        if (run is not { Queue: { } queue, Stage: RunStage.Ready, StartAt: var startAt })
            return;

        Backlogs.Include(queue, run.Message, startAt);
        if (!_cursors.TryGetValue(queue, out QueueCursor? cursor))
            return;

        if (current.Transaction is { } transaction)
            transaction.OnEnded(_ => cursor.Include(startAt));
        else
            cursor.Include(startAt);
    }

    private DateTimeOffset SkipBacklog(RunQuery query, DateTimeOffset from) =>
        Backlogs.FindEnd(query.Queue, query.Except) is { } end && end > from ? end : from;

    private Statement CreateAddAndClaim(DbContext context, BatchTable table, JobRun run, NewRunClaimRequest request)
    {
        const string Time = nameof(WorkRow.StartAt);
        var dialect = (IBatchDialect)context.Dialect();
        var row = WorkRow.Create(run);
        DateTimeOffset from =
            SkipBacklog(request.Due, _cursors.GetValueOrDefault(row.Queue)?.Position ?? DateTimeOffset.MinValue);
        return table.Create(
            dialect.AddAndClaim(BatchTable.Find(context, typeof(WorkMarkRow))!.Create(dialect.FindPause).Text),
            (null, row.Queue),
            (Time, request.Due.Until!.Value.UtcDateTime),
            (null, request.Due.Except.ToArray()),
            (nameof(WorkRow.Id), row.Id),
            (null, request.Worker),
            (null, request.Node),
            (Time, from.UtcDateTime),
            (null, CoordinationRecord.PauseOf(row.Queue)),
            (nameof(WorkRow.Message), row.Message),
            (nameof(WorkRow.Content), row.Content),
            (nameof(WorkRow.Headers), row.Headers),
            (nameof(WorkRow.Caller), row.Caller),
            (nameof(WorkRow.TraceParent), row.TraceParent),
            (nameof(WorkRow.DueAt), row.DueAt),
            (Time, row.StartAt));
    }

    private async Task<IReadOnlyList<JobRun>?> ClaimAsync(
        DbContext context, RunQuery query, string worker, string node, CancellationToken cancellationToken)
    {
        if (BatchTable.Find(context, typeof(WorkRow)) is not { } table)
            return null;

        const string Time = nameof(WorkRow.StartAt);
        var dialect = (IBatchDialect)context.Dialect();
        QueueCursor cursor = _cursors.GetOrAdd(query.Queue, static _ => new());
        (DateTimeOffset from, string pause) =
            (SkipBacklog(query, cursor.Begin()), CoordinationRecord.PauseOf(query.Queue));
        (string?, object?)[] due =
            [(null, query.Queue), (Time, query.Until!.Value.UtcDateTime), (null, query.Except.ToArray())];
        Statement[] statements =
        [
            table.Create(dialect.FindNext, due),
            table.Create(
                dialect.Claim(BatchTable.Find(context, typeof(WorkMarkRow))!.Create(dialect.FindPause).Text),
                [.. due, (null, query.Max), (null, worker), (null, node), (Time, from.UtcDateTime), (null, pause)]),
        ];
        if (new BatchingCapabilities(context).HasOtherInterceptors)
        {
            // The interceptors of the application would not see a batch.
            List<WorkRow> rows =
                await statements[1].ToQuery<WorkRow>(context).ToListAsync(cancellationToken).ConfigureAwait(false);
            JobRun[] taken = [.. rows.OrderBy(row => row.StartAt).Select(row => row.ToRun())];
            cursor.Advance(query, taken);
            return taken;
        }

        List<JobRun> runs = [];
        DateTime? next = null;
        bool isSent = batcher is not null
            && await batcher.TrySendAsync(statements, ReadAsync, cancellationToken).ConfigureAwait(false);
        if (!isSent)
            await Statement.SendAsync(context, statements, ReadAsync, cancellationToken).ConfigureAwait(false);

        runs.Sort(static (one, other) => one.StartAt.CompareTo(other.StartAt));
        cursor.Advance(query, runs);
        return runs.Count == query.Max || (runs.Count == 0 && from > DateTimeOffset.MinValue && cursor.MayPoll)
            ? runs
            : new QueueDrainedClaimBatch(runs, next is { } time ? new DateTimeOffset(time) : null);

        // The batch can belong to other callers too, so this one cannot cancel it.
        async Task ReadAsync(DbDataReader rows)
        {
            await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false);
            next = table.Read<DateTime?>(rows, Time);
            await rows.NextResultAsync(CancellationToken.None).ConfigureAwait(false);
            for (runs.Clear(); await rows.ReadAsync(CancellationToken.None).ConfigureAwait(false);)
                runs.Add(WorkRow.Read(table, rows).ToRun());
        }
    }
}
