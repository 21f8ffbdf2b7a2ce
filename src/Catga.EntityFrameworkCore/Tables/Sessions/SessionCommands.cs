using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Runs statements in the session of an open connection. They are never repeated or logged.</summary>
internal static class SessionCommands
{
    /// <summary>Runs a statement in the transaction of the context, if it has one.</summary>
    /// <returns>The first value of the result; null when there is none.</returns>
    internal static Task<object?> ExecuteInSessionAsync(
        this DbContext context, string statement, CancellationToken cancellationToken) =>
        context.Database.GetDbConnection()
            .AskAsync(statement, context.Database.CurrentTransaction?.GetDbTransaction(), cancellationToken);

    /// <summary>Runs a statement.</summary>
    /// <returns>The first value of the result; null when there is none.</returns>
    internal static async Task<object?> AskAsync(
        this DbConnection connection, string statement, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        DbCommand command = connection.CreateCommand();
        await using (command.ConfigureAwait(false))
        {
            command.CommandText = statement;
            command.Transaction = transaction;
            return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the idle connections of a pool. Those in use are not disturbed, and never used again.</summary>
    /// <remarks>The drivers agree on the names of the methods, but share no interface.</remarks>
    internal static void ClearPool(this DbContext context)
    {
        IRelationalConnection owner = context.GetService<IRelationalConnection>();
        Type driver = owner.DbConnection.GetType();
        driver.GetMethod("ClearPool", [driver])?.Invoke(obj: null, [owner.DbConnection]);

        // An Npgsql data source has its own pool, so clear that one too.
        if (owner.GetType().GetProperty("DataSource")?.GetValue(owner) is DbDataSource source)
            source.GetType().GetMethod("Clear", [])?.Invoke(source, []);
    }

    /// <summary>Runs a command, and disposes it.</summary>
    /// <returns>The number of rows that it has changed.</returns>
    internal static async Task<int> RunAsync(this DbCommand command, CancellationToken cancellationToken)
    {
        await using (command.ConfigureAwait(false))
            return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads all rows of a query, and disposes it.</summary>
    internal static async Task<IReadOnlyList<T>> ReadAsync<T>(
        this DbCommand command, Func<DbDataReader, T> read, CancellationToken cancellationToken)
    {
        await using (command.ConfigureAwait(false))
        {
            DbDataReader reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            await using (reader.ConfigureAwait(false))
            {
                List<T> rows = [];
                while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
                    rows.Add(read(reader));
                return rows;
            }
        }
    }
}
