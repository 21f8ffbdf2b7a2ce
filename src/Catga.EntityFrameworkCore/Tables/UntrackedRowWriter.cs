using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Saves Catga's rows on the connection of the application's context, bypassing its change tracker.</summary>
/// <remarks>Audit interceptors thus do not see them, and the application's pending changes are not saved.</remarks>
internal static class UntrackedRowWriter
{
    /// <summary>
    /// Inserts a row, unless another process has inserted one with the same key. If a transaction that is still running
    /// has inserted it, the database waits for the end of that transaction.
    /// </summary>
    /// <returns>False when there is a row with this key.</returns>
    internal static async Task<bool> TryInsertAsync(
        this DbContext context, TableRow row, CancellationToken cancellationToken)
    {
        using AutoSavepointSettingScope savepoints = new(context, isEnabled: true);
        try
        {
            await context.InsertAsync([row], cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DbUpdateException failure) when (context.IsDuplicateKey(failure) != false)
        {
            // With XACT_ABORT, SQL Server has ended the transaction, and each further statement would commit by itself.
            if (context.Database.CurrentTransaction?.GetDbTransaction() is { Connection: null })
                throw;

            // In a transaction, Entity Framework has rolled back to the savepoint that it sets before it saves.
            if (await context.Entry(row).GetDatabaseValuesAsync(cancellationToken).ConfigureAwait(false) is null)
                throw;
            return false;
        }
    }

    /// <summary>Inserts rows. Messages for the outbox keep their order.</summary>
    internal static async Task InsertAsync(
        this DbContext context, IReadOnlyCollection<TableRow> rows, CancellationToken cancellationToken)
    {
        bool isAddedOneByOne = !context.Dialect().NumbersRowsInOrder;
        foreach (RowChange[] part in rows.Select(row => new RowChange(row)).Chunk(isAddedOneByOne ? 1 : int.MaxValue))
            await context.SaveRowsAsync(part, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves all of the changes or none.</summary>
    internal static Task SaveRowsAsync(this DbContext context, RowChange[] changes, CancellationToken cancellationToken)
    {
        IEntityType TableOf(RowChange change) => context.Model.FindRuntimeEntityType(change.Row.GetType())!;

        // An application that adds columns to all tables fills them when it sees the rows in its change tracker.
        if (changes.Any(change => TableOf(change).GetProperties().Any(static column => column.IsShadowProperty())))
            return SaveTrackedAsync(context, changes, cancellationToken);

        IUpdateAdapter tracker = context.GetService<IUpdateAdapterFactory>().CreateStandalone();
        foreach (RowChange change in changes)
        {
            Dictionary<string, object?> values = TableOf(change).GetProperties().ToDictionary(
                column => column.Name, column => column.GetGetter().GetClrValue(change.Row), StringComparer.Ordinal);
            change.ApplyTo(tracker.CreateEntry(values, TableOf(change)).ToEntityEntry());
        }

        return context.Database.CreateExecutionStrategy().ExecuteAsync(
            token => context.GetService<IDatabase>().SaveChangesAsync(tracker.GetEntriesToSave(), token),
            cancellationToken);
    }

    private static async Task SaveTrackedAsync(
        DbContext context, RowChange[] changes, CancellationToken cancellationToken)
    {
        try
        {
            Array.ForEach(changes, change => change.ApplyTo(context.Entry(change.Row)));
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Array.ForEach(changes, change => context.Entry(change.Row).State = EntityState.Detached);
        }
    }
}

/// <summary>A row to insert, replace or remove, and the version the stored row must have (0 for a new row).</summary>
internal sealed record RowChange(TableRow Row, long StoredVersion = 0, bool IsRemoved = false)
{
    internal EntityState State =>
        IsRemoved ? EntityState.Deleted : StoredVersion == 0 ? EntityState.Added : EntityState.Modified;

    internal void ApplyTo(EntityEntry entry)
    {
        entry.State = State;
        if (entry.State != EntityState.Added)
            entry.Property(nameof(JobRow.Version)).OriginalValue = StoredVersion;
    }
}
