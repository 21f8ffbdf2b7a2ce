using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Adds a run in the transaction of its caller, whether Catga or the application has begun it.</summary>
internal sealed class RunInsertion(ApplicationDatabase database, CurrentTransaction current, ServedDatabase served)
{
    /// <summary>Returns false if there is a run with this id.</summary>
    internal async ValueTask<bool> TryAddAsync(JobRun run, CancellationToken cancellationToken)
    {
        string what = run.Queue is null ? "its delayed commands" : "its enqueued commands";
        await served.RequireAsync(current.Transaction?.IsElsewhere, what, cancellationToken).ConfigureAwait(false);
        return await (current.Transaction is { } transaction
            ? transaction.WriteAsync(context => InsertAsync(context, run, cancellationToken), cancellationToken)
            : database.RunAsync((context, token) => InsertAsync(context, run, token), cancellationToken))
            .ConfigureAwait(false);
    }

    // This statement needs no savepoint.
    private static async Task<bool> InsertAsync(DbContext context, JobRun run, CancellationToken cancellationToken)
    {
        TableRow row = JobRows.RowOf(run);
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
            // Only PostgreSQL ends a transaction after a refused statement.
            return await context.RunQuietlyAsync(
                () => context.UsesPostgres() ? table.TryInsert(values) : table.Insert(values),
                static (command, token) => command.ExecuteNonQueryAsync(token),
                cancellationToken).ConfigureAwait(false) != 0;
        }
        catch (DbException failure) when (!context.UsesPostgres() && context.IsDuplicateKey(failure) != false)
        {
            Guid id = run.Id;
            Task<bool> exists = run.Queue is null
                ? context.Set<JobRunRow>().AnyAsync(each => each.Id == id, cancellationToken)
                : context.Set<WorkRow>().AnyAsync(each => each.Id == id, cancellationToken);
            if (await exists.ConfigureAwait(false))
                return false;
            throw;
        }
    }
}
