using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Notes that the transaction of a handler has changed rows, so that a rollback would lose some.</summary>
/// <param name="current">Knows the transaction of the running handler.</param>
internal sealed class WriteWatch(CurrentTransaction current) : DbCommandInterceptor, ISaveChangesInterceptor
{
    public int SavedChanges(SaveChangesCompletedEventData eventData, int result) => Note(eventData, result);

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(Note(eventData, result));

    public override int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result) =>
        Note(eventData, result);

    public override ValueTask<int> NonQueryExecutedAsync(
        DbCommand command,
        CommandExecutedEventData eventData,
        int result,
        CancellationToken cancellationToken = default) => new(Note(eventData, result));

    // A query can change rows too, with RETURNING.
    public override InterceptionResult DataReaderDisposing(
        DbCommand command, DataReaderDisposingEventData eventData, InterceptionResult result)
    {
        Note(eventData, eventData.RecordsAffected);
        return result;
    }

    private int Note(DbContextEventData source, int rows)
    {
        if (rows > 0 && current.Transaction is { } transaction && transaction.Contains(source.Context))
            transaction.HasWritten = true;
        return rows;
    }
}
