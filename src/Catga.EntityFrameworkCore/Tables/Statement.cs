using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A statement for a batch, with its values. It belongs to no connection, and can be sent again.</summary>
/// <param name="Text">The SQL, with numbered parameters.</param>
/// <param name="Values">The values, with the type of their column if they have one.</param>
internal sealed record Statement(string Text, params (RelationalTypeMapping? Type, object? Value)[] Values)
{
    internal static DbBatch CreateBatch(DbContext context, IEnumerable<Statement> statements)
    {
        DbConnection connection = context.Database.GetDbConnection();
        using DbCommand parameters = connection.CreateCommand();
        DbBatch batch = connection.CreateBatch();
        batch.Timeout = context.Database.GetCommandTimeout() ?? parameters.CommandTimeout;
        foreach (Statement statement in statements)
        {
            DbBatchCommand command = batch.CreateBatchCommand();
            command.CommandText = statement.Text;
            statement.AddValues(command.Parameters, parameters);
            batch.BatchCommands.Add(command);
        }

        return batch;
    }

    /// <summary>
    /// Sends statements in one round trip, under the execution strategy of a context. <paramref name="read"/> reads the
    /// rows anew after each retry, and is null if there are none.
    /// </summary>
    /// <returns>How many rows each statement has changed.</returns>
    internal static Task<int[]> SendAsync(
        DbContext context,
        Statement[] statements,
        Func<DbDataReader, Task>? read,
        CancellationToken cancellationToken) =>
        context.RunQuietlyAsync(
            () => CreateBatch(context, statements), (batch, token) => RunAsync(batch, read, token), cancellationToken);

    /// <summary>Runs a batch, and returns how many rows each statement has changed.</summary>
    internal static async Task<int[]> RunAsync(
        DbBatch batch, Func<DbDataReader, Task>? read, CancellationToken cancellationToken)
    {
        DbDataReader reader = await batch.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            await (read?.Invoke(reader) ?? Task.CompletedTask).ConfigureAwait(false);

            // Unlike disposing the reader, this can be canceled, and throws if the commit has failed.
            for (bool hasMore = true; hasMore;)
                hasMore = await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
        }

        return [.. batch.BatchCommands.Select(command => command.RecordsAffected)];
    }

    /// <summary>Sends the statement through Entity Framework. The statement must return whole rows.</summary>
    internal IQueryable<TRow> ToQuery<TRow>(DbContext context)
        where TRow : TableRow
    {
        using DbCommand factory = context.Database.GetDbConnection().CreateCommand();
        string text = Text;
        for (int number = Values.Length; number > 0; number--)
            text = text.Replace($"${number}", $"{{{number - 1}}}", StringComparison.Ordinal);
        object?[] values =
            [.. Values.Select((each, at) => each.Type?.CreateParameter(factory, $"v{at}", each.Value) ?? each.Value)];
        return context.Set<TRow>().FromSqlRaw(text, values).IgnoreQueryFilters().AsNoTracking();
    }

    private void AddValues(DbParameterCollection parameters, DbCommand factory)
    {
        foreach ((RelationalTypeMapping? type, object? value) in Values)
        {
            DbParameter parameter = type?.CreateParameter(factory, "", value) ?? factory.CreateParameter();
            if (type is null)
                parameter.Value = value;
            parameters.Add(parameter);
        }
    }
}
