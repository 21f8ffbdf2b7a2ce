using System.Data.Common;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>The queues in the application's database.</summary>
internal sealed class DatabaseQueues(ApplicationDatabase database, CurrentTransaction current, ServedDatabase served)
    : IQueueStore
{
    private const int MostRemovedAtOnce = 5_000;

    public required bool WaitsForHandlers { get; init; }

    public async ValueTask<bool> TryAddAsync(JobRun run, IServiceProvider? scope, CancellationToken cancellationToken)
    {
        DbContext? joined = current.Transaction?.Context ?? scope?.GetRequiredService<ScopeContexts>().All
            .FirstOrDefault(context => database.ContextType.IsInstanceOfType(context)
                && ScopeContexts.IsAlive(context) && context.Database.CurrentTransaction is not null);
        bool? isElsewhere = current.Transaction?.IsElsewhere
            ?? (joined is null ? null : await served.IsElsewhereAsync(joined, cancellationToken).ConfigureAwait(false));
        await served.RequireAsync(isElsewhere, "its enqueued commands", cancellationToken).ConfigureAwait(false);
        return await (joined is null
            ? database.RunAsync((context, token) => InsertAsync(context, run, token), cancellationToken)
            : InsertAsync(joined, run, cancellationToken)).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<JobRun>> FindAsync(RunLine line, CancellationToken cancellationToken)
    {
        List<WorkRow> rows = await database.RunAsync(
            (context, token) => Rows(context, line).OrderBy(run => run.StartAt).Take(line.Max).ToListAsync(token),
            cancellationToken).ConfigureAwait(false);
        return [.. rows.Select(row => row.ToRun())];
    }

    public ValueTask<IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)>> PeekAsync(
        string queue, IReadOnlyList<string> except, CancellationToken cancellationToken) => ReadQuietlyAsync(
            context => RunLine.NeedWorker
                .Select(stage => Rows(context, new(queue, stage, 1) { Except = stage == RunStage.Ready ? except : [] })
                    .OrderBy(run => run.StartAt).Take(1).Select(run => new { run.Stage, run.StartAt }))
                .Aggregate(Queryable.Concat),
            static row => ((RunStage)row.GetInt32(0), new DateTimeOffset(row.GetDateTime(1).Ticks, TimeSpan.Zero)),
            cancellationToken);

    public async ValueTask<IReadOnlyList<JobRun>?> TryClaimAsync(
        RunLine line, string worker, string node, CancellationToken cancellationToken) => await database.RunAsync(
            async (context, token) => context.UsesPostgres()
                ? await PostgresClaim.RunAsync(context, line, worker, node, token).ConfigureAwait(false)
                : null,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<bool> TryEndAsync(JobRun ended)
    {
        DbCommand update = new TableStatements(current.Transaction!.Context, typeof(WorkRow)).Update(
            [
                (nameof(WorkRow.State), (int)ended.State),
                (nameof(WorkRow.Stage), (int)ended.Stage),
                (nameof(WorkRow.StartAt), ended.StartAt.UtcDateTime),
                (nameof(WorkRow.EndedAt), ended.EndedAt?.UtcDateTime),
                (nameof(WorkRow.Version), ended.Version + 1),
                .. ended.Starts > 1 || ended.Failures > 0
                    ? [(nameof(WorkRow.Error), null), (nameof(WorkRow.StackTrace), null)]
                    : ((string, object?)[])[],
            ],
            (nameof(WorkRow.Id), ended.Id),
            (nameof(WorkRow.Version), ended.Version),
            (nameof(WorkRow.Worker), ended.Worker));
        await using (update.ConfigureAwait(false))
            return await update.ExecuteNonQueryAsync(CancellationToken.None).ConfigureAwait(false) == 1;
    }

    // An application can store its ids as texts or bytes, so the provider reads them.
    public ValueTask<IReadOnlyList<RunClaim>> ReadClaimsAsync(CancellationToken cancellationToken) => ReadQuietlyAsync(
        static context => context.Set<WorkRow>()
            .Where(run => run.Stage == (int)RunStage.Running)
            .Select(run => new { run.Id, run.Worker, run.Version, run.Queue }),
        static row => new RunClaim(
            row.GetValue(0) switch
            {
                string text => Guid.Parse(text),
                byte[] bytes => new Guid(bytes),
                var id => (Guid)id,
            },
            row.GetString(1),
            row.GetInt64(2),
            row.GetString(3)),
        cancellationToken);

    public ValueTask<IReadOnlyList<WorkMark>> ReadMarksAsync(CancellationToken cancellationToken) => ReadQuietlyAsync(
        static context => context.Set<WorkMarkRow>()
            .Select(mark => new { mark.Name, mark.Version, mark.Progress, mark.SilentMilliseconds }),
        static row => new WorkMark(
            row.GetString(0), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2), row.GetInt32(3)),
        cancellationToken);

    public async ValueTask RemoveAsync(RunLine line, int kept, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = database.Open(out DbContext context);
        await using (scope.ConfigureAwait(false))
        {
            if (await FindTimeAsync(Rows(context, line).OrderByDescending(run => run.StartAt).Skip(kept))
                .ConfigureAwait(false) is not { } newest)
            {
                return;
            }

            // Short statements hold few locks, and end within the time limit of a command.
            for (DateTime? part = DateTime.MinValue; part is not null;)
            {
                IQueryable<WorkRow> old = Rows(context, line).Where(run => run.StartAt <= newest);
                part =
                    await FindTimeAsync(old.OrderBy(run => run.StartAt).Skip(MostRemovedAtOnce)).ConfigureAwait(false);
                DateTime until = part ?? newest;
                await old.Where(run => run.StartAt <= until).ExecuteDeleteAsync(cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        Task<DateTime?> FindTimeAsync(IQueryable<WorkRow> rows) =>
            rows.Select(run => (DateTime?)run.StartAt).FirstOrDefaultAsync(cancellationToken);
    }

    private static IQueryable<WorkRow> Rows(DbContext context, RunLine line)
    {
        (string queue, int stage) = (line.Queue, (int)line.Stage);
        IQueryable<WorkRow> rows = context.Set<WorkRow>().AsNoTracking();
        rows = line.IsOfHolders
            ? rows.Where(run => run.Stage == (int)RunStage.Ready || run.Stage == (int)RunStage.Running
                || run.Stage == (int)RunStage.ReturnsKey)
            : rows.Where(run => run.Stage == stage);

        // A key contains its queue. A condition on the queue would tempt the server to read all of it.
        rows = line.Keys switch
        {
            null => rows.Where(run => run.Queue == queue),
            [var key] => rows.Where(run => run.Key == key),
            var keys => rows.Where(run => keys.Contains(run.Key!)),
        };
        if (line.Until is { UtcDateTime: var until })
            rows = rows.Where(run => run.StartAt <= until);
        return line.Except is { Count: > 0 } except ? rows.Where(run => !except.Contains(run.Message)) : rows;
    }

    // SaveChanges would also save what the caller has changed so far, and need a savepoint.
    private static async Task<bool> InsertAsync(DbContext context, JobRun run, CancellationToken cancellationToken)
    {
        WorkRow row = WorkRow.Create(run);
        IProperty[] columns = [.. context.Model.FindEntityType(typeof(WorkRow))!.GetProperties()];
        if (Array.Exists(columns, static column => column.IsShadowProperty()))
            return await context.TryInsertAsync(row, cancellationToken).ConfigureAwait(false);

        (string, object?)[] values =
        [
            .. columns.Select(column => (column.Name, Value: column.GetGetter().GetClrValue(row)))
                .Where(column => column.Value is not null),
        ];
        TableStatements work = new(context, typeof(WorkRow));
        try
        {
            // Only PostgreSQL ends a transaction after a refused statement.
            return await context.RunQuietlyAsync(
                () => context.UsesPostgres() ? work.TryInsert(values) : work.Insert(values),
                static (command, token) => command.ExecuteNonQueryAsync(token),
                cancellationToken).ConfigureAwait(false) != 0;
        }
        catch (DbException) when (!context.UsesPostgres())
        {
            IQueryable<WorkRow> same = context.Set<WorkRow>().Where(each => each.Id == row.Id);
            if (await same.AnyAsync(cancellationToken).ConfigureAwait(false))
                return false;
            throw;
        }
    }

    private async ValueTask<IReadOnlyList<T>> ReadQuietlyAsync<T>(
        Func<DbContext, IQueryable> query, Func<DbDataReader, T> read, CancellationToken cancellationToken) =>
        await database.RunAsync((context, token) => context.ReadQuietlyAsync(query, read, token), cancellationToken)
            .ConfigureAwait(false);
}
