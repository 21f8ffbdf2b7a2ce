using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Runs statements without logging. An idle process repeats them, and Entity Framework logs each.</summary>
internal static class QuietQuery
{
    /// <summary>Returns the lowest number that a query finds; null when it finds none.</summary>
    internal static async Task<int?> FindLowestAsync(
        this DbContext context, Func<DbContext, IQueryable<int>> query, CancellationToken cancellationToken)
    {
        IReadOnlyList<int> found = await context
            .ReadQuietlyAsync(query, static row => row.GetInt32(0), cancellationToken).ConfigureAwait(false);
        return found.Count == 0 ? null : found.Min();
    }

    /// <summary>
    /// Returns the rows that a query finds. <paramref name="read"/> reads a row's columns in the query's order.
    /// </summary>
    internal static Task<IReadOnlyList<T>> ReadQuietlyAsync<T>(
        this DbContext context,
        Func<DbContext, IQueryable> query,
        Func<DbDataReader, T> read,
        CancellationToken cancellationToken) =>
        context.RunQuietlyAsync(
            () => query(context).CreateDbCommand(),
            (command, token) => command.ReadAsync(read, token),
            cancellationToken);

    internal static Task<IReadOnlyList<T>> ReadQuietlyAsync<T>(
        this DbContext context, RepeatedQuery query, Func<DbDataReader, T> read, CancellationToken cancellationToken) =>
        context.RunQuietlyAsync(
            () => query.CreateCommand(context), (command, token) => command.ReadAsync(read, token), cancellationToken);

    /// <summary>Runs a statement without parameters.</summary>
    internal static Task<int> ExecuteQuietlyAsync(
        this DbContext context, string statement, CancellationToken cancellationToken) =>
        context.RunQuietlyAsync(
            () =>
            {
                DbCommand command = context.Database.GetDbConnection().CreateCommand();
                command.CommandText = statement;
                return command;
            },
            static (command, token) => command.ExecuteNonQueryAsync(token),
            cancellationToken);

    internal static Task<T> RunQuietlyAsync<TCommand, T>(
        this DbContext context,
        Func<TCommand> create,
        Func<TCommand, CancellationToken, Task<T>> run,
        CancellationToken cancellationToken)
        where TCommand : IAsyncDisposable =>
        context.Database.CreateExecutionStrategy().ExecuteAsync(
            async token =>
            {
                await context.Database.OpenConnectionAsync(token).ConfigureAwait(false);
                try
                {
                    TCommand command = create();
                    await using (command.ConfigureAwait(false))
                        return await run(command, token).ConfigureAwait(false);
                }
                finally
                {
                    await context.Database.CloseConnectionAsync().ConfigureAwait(false);
                }
            },
            cancellationToken);
}
