using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Inserts a row that may exist, without a savepoint and without an error in the log.</summary>
internal static class QuietInsert
{
    /// <summary>Returns false if there is a row with the same key.</summary>
    internal static async Task<bool> TryInsertQuietlyAsync(
        this DbContext context, TableRow row, CancellationToken cancellationToken)
    {
        IProperty[] columns = [.. context.Model.FindEntityType(row.GetType())!.GetProperties()];
        if (Array.Exists(columns, static column => column.IsShadowProperty()))
            return await context.TryInsertAsync(row, cancellationToken).ConfigureAwait(false);

        (string, object?)[] values =
        [
            .. columns.Select(column => (column.Name, Value: column.GetGetter().GetClrValue(row)))
                .Where(column => column.Value is not null),
        ];
        TableStatements table = new(context, row.GetType());
        try
        {
            return await context.RunQuietlyAsync(
                () => table.TryInsert(values),
                static (command, token) => command.ExecuteNonQueryAsync(token),
                cancellationToken).ConfigureAwait(false) != 0;
        }
        catch (DbException failure)
            when (context.Dialect().SkipDuplicate is null && context.IsDuplicateKey(failure) != false)
        {
            if (await context.Entry(row).GetDatabaseValuesAsync(cancellationToken).ConfigureAwait(false) is null)
                throw;

            return false;
        }
    }
}
