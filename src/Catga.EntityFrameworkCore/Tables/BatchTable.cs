using System.Collections.Concurrent;
using System.Data.Common;
using System.Text.RegularExpressions;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using Microsoft.EntityFrameworkCore.ValueGeneration;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Builds batch statements with the names and types of one table, and caches their SQL.</summary>
internal sealed partial class BatchTable
{
    private readonly IEntityType _table;
    private readonly ISqlGenerationHelper _sql;
    private readonly IBatchDialect _dialect;
    private readonly IProperty[] _columns;
    private readonly Dictionary<string, int> _ordinals;
    private readonly ConcurrentDictionary<string, string> _texts = new(StringComparer.Ordinal);

    // Filled has a bit for each non-null column. Every parameter costs the server time, even a null one.
    private readonly ConcurrentDictionary<(int Filled, string? End), string> _insertions = [];

    private BatchTable(DbContext context, IEntityType table)
    {
        (_table, _sql) = (table, context.GetService<ISqlGenerationHelper>());
        _dialect = (IBatchDialect)context.Dialect();
        _columns = [.. table.GetProperties().Where(column => !IsNumberedByDatabase(context, column))];
        _ordinals = _columns.Index().ToDictionary(each => each.Item.Name, each => each.Index, StringComparer.Ordinal);
        IsUnmodified =
            !_columns.Any(column => column.IsShadowProperty() || column.ValueGenerated != ValueGenerated.Never);
    }

    /// <summary>False if the application has added columns, or lets Entity Framework generate values.</summary>
    internal bool IsUnmodified { get; }

    [GeneratedRegex(@"\[[\w*]*\]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Names { get; }

    /// <summary>Finds the table for a type of row; null without it, or if the context cannot send batches.</summary>
    internal static BatchTable? Find(DbContext context, Type row) =>
        context.Dialect() is IBatchDialect && context.Database.GetDbConnection().CanCreateBatch
        && context.Model.FindEntityType(row) is { } table
            ? table.GetOrAddRuntimeAnnotationValue(
                "Catga:BatchTable", static state => new BatchTable(state.context, state.table), (context, table))
            : null;

    /// <summary>Fills in a SQL template. The driver infers the type of a value that has no column.</summary>
    internal Statement Create(string text, params (string? Column, object? Value)[] values) => new(
        _texts.GetOrAdd(text, static (text, self) => self.Write(text), this),
        Array.ConvertAll(values, each => (each.Column is null ? null : TypeOf(each.Column), each.Value)));

    /// <summary>Inserts a row into a table that <see cref="IsUnmodified"/>.</summary>
    /// <param name="row">The row.</param>
    /// <param name="end">The SQL that follows the values.</param>
    internal Statement Insert(TableRow row, string? end = null)
    {
        List<(RelationalTypeMapping?, object?)> values = new(_columns.Length);
        int filled = 0;
        for (int index = 0; index < _columns.Length; index++)
        {
            if (_columns[index].GetGetter().GetClrValue(row) is not { } value)
                continue;

            filled |= 1 << index;
            values.Add((_columns[index].GetRelationalTypeMapping(), value));
        }

        return new(
            _insertions.GetOrAdd((filled, end), static (key, self) => self.WriteInsertion(key.Filled) + key.End, this),
            [.. values]);
    }

    /// <summary>Inserts many rows with one statement; null if the table has unusual columns.</summary>
    internal Statement? InsertAll(TableRow[] rows) =>
        IsUnmodified && _dialect.InsertAll([.. _columns.Select(column => column.GetColumnType())]) is { } text
            ? Create(text, [.. _columns.Select(column => ((string?)null, (object?)ReadColumn(column, rows)))])
            : null;

    internal Statement Update((string Column, object? Value)[] values, params (string Column, object? Value)[] where) =>
        Create($"UPDATE [] SET {Pair(values, ", ", 1)} WHERE {Pair(where, " AND ", values.Length + 1)}",
            [.. values, .. where]);

    /// <summary>Replaces or removes a row if it still has its version.</summary>
    internal Statement Change(RowChange change)
    {
        (string, object?)[] all = [.. _columns.Select(each => (each.Name, each.GetGetter().GetClrValue(change.Row)))];
        (string, object?)[] where = [all[0], (nameof(JobRow.Version), change.StoredVersion)];
        return change.IsRemoved
            ? Create($"DELETE FROM [] WHERE {Pair(where, " AND ", 1)}", [.. where])
            : Update(all[1..], where);
    }

    /// <summary>Reads a property from a row that has all columns, or only this one.</summary>
    internal T Read<T>(DbDataReader row, string column)
    {
        int place = row.FieldCount == 1 ? 0 : _ordinals[column];
        if (row.IsDBNull(place))
            return default!;

        // A plug-in of the driver can have another type for times.
        RelationalTypeMapping type = TypeOf(column);
        object value = (type.Converter?.ProviderClrType ?? type.ClrType) == typeof(DateTime)
            ? row.GetDateTime(place)
            : row.GetValue(place);
        return (T)(type.Converter is { } converter ? converter.ConvertFromProvider(value)! : value);
    }

    private static Array ReadColumn(IProperty column, TableRow[] rows)
    {
        IClrPropertyGetter getter = column.GetGetter();
        ValueConverter? converter = column.GetTypeMapping().Converter;
        Type type = converter?.ProviderClrType ?? column.ClrType;
        type = Nullable.GetUnderlyingType(type) ?? type;
        var values = Array.CreateInstance(
            type.IsValueType && column.IsNullable ? typeof(Nullable<>).MakeGenericType(type) : type, rows.Length);
        for (int index = 0; index < rows.Length; index++)
        {
            if (getter.GetClrValue(rows[index]) is { } value)
                values.SetValue(converter is null ? value : converter.ConvertToProvider(value), index);
        }

        return values;
    }

    private static string Pair((string Column, object? Value)[] values, string separator, int first) =>
        string.Join(separator, values.Select((each, index) => $"[{each.Column}] = ${first + index}"));

    private RelationalTypeMapping TypeOf(string column) => _columns[_ordinals[column]].GetRelationalTypeMapping();

    private string WriteInsertion(int filled)
    {
        IProperty[] written = [.. _columns.Where((_, index) => (filled & (1 << index)) != 0)];
        string values = string.Join(", ", written.Select((_, index) => $"${index + 1}"));
        return $"INSERT INTO {Write("[]")} ({List(written)}) VALUES ({values})";
    }

    private string Write(string text) => Names.Replace(text, name => name.Value switch
    {
        "[]" => _sql.DelimitIdentifier(_table.GetTableName()!, _table.GetSchema()),
        "[*]" => List(_columns),
        var column => List([_table.FindProperty(column[1..^1])!]),
    });

    private string List(IProperty[] columns) =>
        string.Join(", ", columns.Select(column => _sql.DelimitIdentifier(column.GetColumnName())));

    private static bool IsNumberedByDatabase(DbContext context, IProperty column) =>
        column.IsPrimaryKey()
        && column.ValueGenerated == ValueGenerated.OnAdd
        && column.DeclaringType.ClrType == typeof(OutboxRow)
        && context.GetService<IValueGeneratorSelector>()
            .TrySelect(column, column.DeclaringType, out ValueGenerator? generator)
        && generator is { GeneratesTemporaryValues: true };
}
