using System.Data;
using System.Data.Common;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Compares the tables of a model with those of its database. The context's connection must be open.</summary>
internal sealed class TableSchemaCheck(DbContext context)
{
    private readonly ISqlGenerationHelper _sql = context.GetService<ISqlGenerationHelper>();

    /// <summary>Opens the connection with one attempt. The execution strategy would make many, and log each.</summary>
    internal static Task ConnectAsync(DbContext context, CancellationToken cancellationToken) =>
        context.GetService<IRelationalConnection>().OpenAsync(cancellationToken, errorsExpected: true);

    /// <summary>Lists the tables that cannot be read with all columns, including the application's.</summary>
    internal async Task<IReadOnlyList<MissingTable>> FindMissingAsync(CancellationToken cancellationToken)
    {
        List<MissingTable> missing = [];
        foreach (ITable table in context.Model.GetRelationalModel().Tables)
        {
            bool isOfCatga =
                table.EntityTypeMappings.Any(each => each.TypeBase.ClrType.IsAssignableTo(typeof(TableRow)));
            if (await FindProblemAsync(table, cancellationToken).ConfigureAwait(false) is { } problem)
            {
                bool isDenied = context.Dialect().Classify(problem) == DatabaseError.Denied;
                missing.Add(new(table.SchemaQualifiedName, isOfCatga, problem.Message.Split('\n')[0].Trim(), isDenied));
            }
        }

        return missing;
    }

    // There is no query for the existence of a table that every database understands. The columns have the alias,
    // because SQLite treats an unknown quoted name as a string.
    private async Task<DbException?> FindProblemAsync(ITable table, CancellationToken cancellationToken)
    {
        DbConnection connection = context.Database.GetDbConnection();
        DbCommand select = connection.CreateCommand();
        await using (select.ConfigureAwait(false))
        {
            string columns =
                string.Join(", ", table.Columns.Select(column => $"t.{_sql.DelimitIdentifier(column.Name)}"));
            select.CommandText =
                $"SELECT {columns} FROM {_sql.DelimitIdentifier(table.Name, table.Schema)} t WHERE 1 = 0";
            try
            {
                await select.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (DbException failure) when (connection.State == ConnectionState.Open)
            {
                return failure;
            }
        }
    }
}

/// <summary>
/// A table of the model that the database does not have, or not with all columns. <paramref name="Reason"/> is the
/// database's error message. If permission was denied, the table may exist.
/// </summary>
internal sealed record MissingTable(string Name, bool IsOfCatga, string Reason, bool IsDenied);
