using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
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
    private readonly ConcurrentDictionary<(int Filled, int? Place), string> _texts = [];
    private readonly ConcurrentDictionary<int, string[]> _names = [];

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
        insert.CommandText = Fill(insert.Parameters, row, parameters, place: null);
        batch.BatchCommands.Add(insert);
    }

    /// <summary>Appends the statement to a command of Entity Framework, whose parameters have names.</summary>
    /// <param name="command">The command.</param>
    /// <param name="row">The row.</param>
    /// <param name="place">How many rows were appended before, so that the names of this one differ.</param>
    [SuppressMessage("Security", "CA2100", Justification = "The text has only names from the model.")]
    internal void AppendTo(DbCommand command, TableRow row, int place) =>
        command.CommandText += Fill(command.Parameters, row, command, place);

    private string[] NamesAt(int place) => _names.GetOrAdd(
        place,
        static (place, count) => [.. Enumerable.Range(0, count).Select(column => $"@catga{place}_{column}")],
        columns.Length);

    /// <summary>Adds the values of a row as parameters, and returns the text that uses them.</summary>
    private string Fill(DbParameterCollection values, TableRow row, DbCommand parameters, int? place)
    {
        string[]? names = place is null ? null : NamesAt(place.Value);
        int filled = 0;
        for (int index = 0; index < columns.Length; index++)
        {
            if (columns[index].GetGetter().GetClrValue(row) is not { } value)
                continue;
            filled |= 1 << index;
            string name = names?[index] ?? "";
            values.Add(columns[index].GetRelationalTypeMapping().CreateParameter(parameters, name, value));
        }

        return _texts.GetOrAdd((filled, place), static (key, self) => self.Write(key.Filled, key.Place), this);
    }

    private string Write(int filled, int? place)
    {
        int[] indexes = [.. Enumerable.Range(0, columns.Length).Where(index => (filled & (1 << index)) != 0)];
        string names =
            string.Join(", ", indexes.Select(index => sql.DelimitIdentifier(columns[index].GetColumnName())));
        string values = string.Join(
            ", ",
            indexes.Select((index, position) => place is null ? $"${position + 1}" : NamesAt(place.Value)[index]));
        return $"INSERT INTO {sql.DelimitIdentifier(table.GetTableName()!, table.GetSchema())} ({names}) "
            + $"VALUES ({values}){(place is null ? "" : sql.StatementTerminator)}";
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
