using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.ValueGeneration;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The statement that inserts a row into one table of PostgreSQL, without the change tracker.</summary>
/// <param name="table">The table.</param>
/// <param name="columns">The columns whose values come from the row.</param>
/// <param name="sql">Writes names.</param>
internal sealed class PostgresInsert(IEntityType table, IProperty[] columns, ISqlGenerationHelper sql)
{
    // The key has a bit for each column with a value. The server needs time for every parameter, also for null.
    private readonly ConcurrentDictionary<int, string> _texts = [];

    /// <summary>Finds the statement for a type of row. It is created once for each model.</summary>
    /// <returns>Null when the application has added columns, or lets Entity Framework generate values.</returns>
    internal static PostgresInsert? Find(DbContext context, Type row) =>
        context.Model.FindEntityType(row) is { } table
            ? table.GetOrAddRuntimeAnnotationValue(
                "Catga:PostgresInsert", static state => TryCreate(state.context, state.table), (context, table))
            : null;

    /// <summary>Adds the statement to a batch, with the values of a row.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="row">The row.</param>
    /// <param name="parameters">Any command of the connection. Entity Framework creates parameters with it.</param>
    internal void AddTo(DbBatch batch, TableRow row, DbCommand parameters)
    {
        DbBatchCommand insert = batch.CreateBatchCommand();
        int filled = 0;
        for (int index = 0; index < columns.Length; index++)
        {
            if (columns[index].GetGetter().GetClrValue(row) is not { } value)
                continue;
            filled |= 1 << index;
            insert.Parameters.Add(columns[index].GetRelationalTypeMapping().CreateParameter(parameters, "", value));
        }

        insert.CommandText = _texts.GetOrAdd(filled, static (filled, self) => self.Write(filled), this);
        batch.BatchCommands.Add(insert);
    }

    private string Write(int filled)
    {
        IProperty[] written = [.. columns.Where((_, index) => (filled & (1 << index)) != 0)];
        string names = string.Join(", ", written.Select(column => sql.DelimitIdentifier(column.GetColumnName())));
        string values = string.Join(", ", written.Select((_, position) => $"${position + 1}"));
        return $"INSERT INTO {sql.DelimitIdentifier(table.GetTableName()!, table.GetSchema())} ({names}) "
            + $"VALUES ({values})";
    }

    private static PostgresInsert? TryCreate(DbContext context, IEntityType table)
    {
        IProperty[] columns = [.. table.GetProperties().Where(column => !IsNumberedByDatabase(context, column))];
        return columns.Any(column => column.IsShadowProperty() || column.ValueGenerated != ValueGenerated.Never)
            ? null
            : new(table, columns, context.GetService<ISqlGenerationHelper>());
    }

    private static bool IsNumberedByDatabase(DbContext context, IProperty column) =>
        column.IsPrimaryKey()
        && column.ValueGenerated == ValueGenerated.OnAdd
        && context.GetService<IValueGeneratorSelector>()
            .TrySelect(column, column.DeclaringType, out ValueGenerator? generator)
        && generator is { GeneratesTemporaryValues: true };
}
