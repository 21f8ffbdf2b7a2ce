using System.Data.Common;
using System.Transactions;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Writes changes of jobs and runs through a context, which compares their versions.</summary>
internal static class JobChangeWriter
{
    /// <summary>Saves all changes or none. After a conflict, it returns false, or throws as the context does.</summary>
    internal static async Task<bool> SaveAsync(
        ApplicationDatabase database, UnitOfWork? work, JobChanges changes, CancellationToken cancellationToken)
    {
        return work is not null
            ? await work.WriteAsync(each => WriteAsync(each, cancellationToken), cancellationToken)
                .ConfigureAwait(false)
            : await database.RunAsync(
                (context, token) => TrySaveBatchAsync(database, context, changes, token), cancellationToken)
                .ConfigureAwait(false)
                ?? await database.RunInTransactionAsync(WriteAsync, cancellationToken).ConfigureAwait(false);

        async Task<bool> WriteAsync(DbContext context, CancellationToken cancellationToken)
        {
            // A handler, or the owner of an ambient transaction, can continue after an error.
            using AutoSavepointSettingScope savepoints =
                new(context, work is not null || Transaction.Current is not null);
            try
            {
                await context.SaveRowsAsync([.. List(changes)], cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (DbUpdateConcurrencyException conflict) when (work is not null || Transaction.Current is not null)
            {
                await MySqlRunLocking.RevealAsync(context, conflict.Entries.Select(entry => entry.Entity))
                    .ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Saves in a separate transaction, with one round trip for all rows and one for the commit.</summary>
    /// <returns>False if a row has changed or exists; null if the context cannot send a batch.</returns>
    private static async Task<bool?> TrySaveBatchAsync(
        ApplicationDatabase database, DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        if (context.Dialect() is not IBatchDialect || Transaction.Current is not null
            || new BatchingCapabilities(context).HasOtherInterceptors)
        {
            return null;
        }

        List<Statement> statements = [];
        foreach (RowChange change in Sort(context, List(changes)))
        {
            if (BatchTable.Find(context, change.Row.GetType()) is not { IsUnmodified: true } table)
                return null;
            statements.Add(change.State == EntityState.Added
                ? table.Insert(change.Row, context.Dialect().SkipDuplicate)
                : table.Change(change));
        }

        try
        {
            return await database.TryChangeAllAsync(context, statements, cancellationToken).ConfigureAwait(false);
        }
        catch (DbException refusal) when (refusal.BatchCommand is not null)
        {
            throw new DbUpdateException($"A job or a run cannot be saved: {refusal.Message}", refusal);
        }
    }

    internal static TableRow RowOf(JobRun run) => run.Queue is null ? JobRunRow.Create(run) : WorkRow.Create(run);

    // Entity Framework uses the same order, which prevents deadlocks between processes.
    private static IEnumerable<RowChange> Sort(DbContext context, List<RowChange> rows) => rows
        .Select(change => (Change: change, Table: context.Model.FindEntityType(change.Row.GetType())!))
        .OrderBy(each => each.Table.GetTableName(), StringComparer.Ordinal)
        .ThenBy(each => each.Change.State)
        .ThenBy(each => each.Table.FindPrimaryKey()!.Properties[0].GetGetter().GetClrValue(each.Change.Row))
        .Select(each => each.Change);

    internal static List<RowChange> List(JobChanges changes)
    {
        List<RowChange> rows =
        [
            .. changes.Jobs.Select(job => new RowChange(JobRow.Create(job), job.Version)),
            .. changes.Runs.Select(run => new RowChange(RowOf(run), run.Version)),
            .. changes.RemovedJobs.Select(job => new RowChange(JobRow.Create(job), job.Version, IsRemoved: true)),
            .. changes.RemovedRuns.Select(run => new RowChange(RowOf(run), run.Version, IsRemoved: true)),
        ];
        if ((changes.Coordination ?? changes.RemovedCoordination) is { } mark)
            rows.Add(new(WorkMarkRow.Create(mark), mark.Version, IsRemoved: changes.Coordination is null));
        return rows;
    }
}
