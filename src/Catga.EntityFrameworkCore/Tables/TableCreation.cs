using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Creates the tables of Catga in a database that can already contain other tables.</summary>
internal sealed class TableCreation(DbContext context)
{
    private static readonly Type[] Rows =
    [
        typeof(OutboxRow), typeof(ReplyRow), typeof(FenceRow), typeof(LeaseRow), typeof(JobRow), typeof(JobRunRow),
        typeof(WorkRow), typeof(WorkMarkRow),
    ];

    /// <summary>Throws an exception if the model of a context does not contain the tables.</summary>
    internal static void RequireTables(DbContext context)
    {
        if (Rows.Any(row => context.Model.FindEntityType(row) is null))
        {
            throw new InvalidOperationException(
                $"The model of {context.GetType().Name} does not contain Catga's tables. Call modelBuilder.UseCatga() "
                + "in OnModelCreating, and add a migration.");
        }
    }

    internal string GenerateScript()
    {
        RequireTables(context);
        return string.Join(Environment.NewLine, Generate(Rows).Select(command => command.CommandText));
    }

    internal async Task CreateAsync(CancellationToken cancellationToken)
    {
        RequireTables(context);
        Type[] missing = await FindMissingAsync(cancellationToken).ConfigureAwait(false);
        if (missing.Length == 0)
            return;

        try
        {
            IMigrationCommandExecutor executor = context.GetService<IMigrationCommandExecutor>();
            await executor
                .ExecuteNonQueryAsync(
                    Generate(missing), context.GetService<IRelationalConnection>(), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DbException)
        {
            // Another process may have created the tables at the same time, so check again.
            if ((await FindMissingAsync(cancellationToken).ConfigureAwait(false)).Length > 0)
                throw;
        }
    }

    // A database of an earlier release can have some of the tables.
    private async Task<Type[]> FindMissingAsync(CancellationToken cancellationToken)
    {
        List<Type> missing = [];
        foreach (Type row in Rows)
        {
            if (!await ExistsAsync(row, cancellationToken).ConfigureAwait(false))
                missing.Add(row);
        }

        return [.. missing];
    }

    // There is no query for the existence of a table that every database understands.
    private async Task<bool> ExistsAsync(Type row, CancellationToken cancellationToken)
    {
        await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            DbCommand count = new TableStatements(context, row).Count();
            await using (count.ConfigureAwait(false))
                await count.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DbException)
        {
            return false;
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private IReadOnlyList<MigrationCommand> Generate(IEnumerable<Type> rows)
    {
        IModel model = context.GetService<IDesignTimeModel>().Model;
        HashSet<string?> tables = [.. rows.Select(row => model.FindEntityType(row)?.GetTableName())];
        MigrationOperation[] operations =
        [
            .. context.GetService<IMigrationsModelDiffer>()
                .GetDifferences(source: null, model.GetRelationalModel())
                .Where(operation => operation switch
                {
                    EnsureSchemaOperation => true,
                    CreateTableOperation table => tables.Contains(table.Name),
                    CreateIndexOperation index => tables.Contains(index.Table),
                    _ => false,
                }),
        ];
        return context.GetService<IMigrationsSqlGenerator>().Generate(operations, model);
    }
}
