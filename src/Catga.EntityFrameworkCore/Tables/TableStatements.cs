using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Writes SQL for one table, with the names and types that the application's model gives to it.</summary>
/// <remarks>
/// Entity Framework would write every statement to the log, also those that an idle process repeats. It would also
/// retry a failed statement, which is the caller's decision.
/// </remarks>
internal sealed class TableStatements(DbContext context, Type row)
{
    private readonly IEntityType _table = context.Model.FindEntityType(row)!;
    private readonly ISqlGenerationHelper _sql = context.GetService<ISqlGenerationHelper>();

    internal string Table => _sql.DelimitIdentifier(_table.GetTableName()!, _table.GetSchema());

    private string? WritePrefix => context.Dialect().WritePrefix;

    /// <summary>Begins a query of a table, with a table hint of the dialect if that has one.</summary>
    internal static IQueryable<TRow> Query<TRow>(DbContext context, string? hint)
        where TRow : TableRow
    {
        if (hint is null)
            return context.Set<TRow>();

        // An asterisk would leave out the hidden columns of a temporal table.
        TableStatements table = new(context, typeof(TRow));
        IEnumerable<string> columns = table._table.GetProperties().Select(column => table.NameOf(column.Name));
        string select = $"SELECT {string.Join(", ", columns)} FROM {table.Table} {hint}";
        return context.Set<TRow>().FromSqlRaw(select);
    }

    /// <summary>Begins a query that makes no dirty reads, whatever isolation level a pooled session has kept.</summary>
    internal static IQueryable<TRow> QueryCommitted<TRow>(DbContext context)
        where TRow : TableRow =>
        Query<TRow>(context, context.Database.CurrentTransaction is null ? context.Dialect().ReadCommitted : null)
            .AsNoTracking();

    internal DbCommand Select(params string[] columns) =>
        Create($"SELECT {string.Join(", ", columns.Select(NameOf))} FROM {Table}");

    /// <summary>Selects the key of a row, without locking it.</summary>
    internal DbCommand Find((string Column, object? Value) key)
    {
        DbCommand command = Select(key.Column);
        command.CommandText += $" WHERE {Condition(command, [key])}";
        return command;
    }

    internal DbCommand Count() => Create($"SELECT COUNT(*) FROM {Table} WHERE 1 = 0");

    internal DbCommand Insert(params (string Column, object? Value)[] values)
    {
        DbCommand command = Create("");
        string columns = string.Join(", ", values.Select(value => NameOf(value.Column)));
        string added = string.Join(", ", values.Select(value => Add(command, value)));
        command.CommandText = $"{WritePrefix}INSERT INTO {Table} ({columns}) VALUES ({added})";
        return command;
    }

    /// <summary>Inserts a row, unless there is one with the same key. Some databases report an error then.</summary>
    internal DbCommand TryInsert(params (string Column, object? Value)[] values)
    {
        DbCommand command = Insert(values);
        command.CommandText += context.Dialect().SkipDuplicate;
        return command;
    }

    internal DbCommand Update((string Column, object? Value)[] values, params (string Column, object? Value)[] where)
    {
        DbCommand command = Create("");
        string changes = string.Join(", ", values.Select(value => $"{NameOf(value.Column)} = {Add(command, value)}"));
        command.CommandText = $"{WritePrefix}UPDATE {Table} SET {changes} WHERE {Condition(command, where)}";
        return command;
    }

    /// <summary>Updates rows, and increments a counter column in them.</summary>
    internal DbCommand Raise(
        string counter, (string Column, object? Value)[] values, params (string Column, object? Value)[] where)
    {
        DbCommand command = Update(values, where);
        command.CommandText = command.CommandText
            .Insert($"{WritePrefix}UPDATE {Table} SET ".Length, $"{NameOf(counter)} = {NameOf(counter)} + 1, ");
        return command;
    }

    internal DbCommand Delete(params (string Column, object? Value)[] where)
    {
        DbCommand command = Create("");
        command.CommandText = $"{WritePrefix}DELETE FROM {Table} WHERE {Condition(command, where)}";
        return command;
    }

    /// <summary>Selects a row with a shared lock, which blocks changes until the transaction ends.</summary>
    internal DbCommand SelectForShare(string column, params (string Column, object? Value)[] where)
    {
        DbCommand command = Select(column);
        if (context.Dialect().ForShareHint is { } hint)
            command.CommandText += $" {hint}";
        command.CommandText += $" WHERE {Condition(command, where)} {context.Dialect().ForShare}";
        return command;
    }

    internal DbCommand Create(string text)
    {
        DbCommand command = context.Database.GetDbConnection().CreateCommand();
        command.Transaction = context.Database.CurrentTransaction?.GetDbTransaction();
        command.CommandText = text;
        return command;
    }

    private string Condition(DbCommand command, (string Column, object? Value)[] where) =>
        string.Join(" AND ", where.Select(value => $"{NameOf(value.Column)} = {Add(command, value)}"));

    internal string Add(DbCommand command, (string Column, object? Value) value)
    {
        string name = _sql.GenerateParameterName($"p{command.Parameters.Count}");
        command.Parameters.Add(_table.FindProperty(value.Column)!.GetRelationalTypeMapping()
            .CreateParameter(command, name, value.Value));
        return name;
    }

    internal string NameOf(string column) => _sql.DelimitIdentifier(_table.FindProperty(column)!.GetColumnName());
}
