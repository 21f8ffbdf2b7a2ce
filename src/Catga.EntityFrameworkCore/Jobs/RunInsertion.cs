using System.Data.Common;
using System.Transactions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Adds a run in the transaction of its caller, whether Catga or the application has begun it.</summary>
internal sealed class RunInsertion(ApplicationDatabase database, CurrentTransaction current, ServedDatabase served)
{
    /// <summary>Finds the context of a scope whose transaction the application has begun.</summary>
    internal DbContext? FindOwnTransaction(IServiceProvider? scope) => current.Transaction is not null
        ? null
        : scope?.GetRequiredService<ScopeContexts>().All.FirstOrDefault(context =>
            database.ContextType.IsInstanceOfType(context) && ScopeContexts.IsAlive(context)
            && (context.Database.CurrentTransaction is not null || Transaction.Current is not null));

    /// <summary>Returns false if there is a run with this id.</summary>
    internal async ValueTask<bool> TryAddAsync(JobRun run, DbContext? own, CancellationToken cancellationToken)
    {
        bool? isElsewhere = current.Transaction?.IsElsewhere
            ?? (own is null ? null : await served.IsElsewhereAsync(own, cancellationToken).ConfigureAwait(false));
        string what = run.Queue is null ? "its delayed commands" : "its enqueued commands";
        await served.RequireAsync(isElsewhere, what, cancellationToken).ConfigureAwait(false);
        current.Transaction?.HasWritten = true;
        return await ((current.Transaction?.Context ?? own) is { } joined
            ? InsertAsync(joined, run, cancellationToken)
            : database.RunAsync((context, token) => InsertAsync(context, run, token), cancellationToken))
            .ConfigureAwait(false);
    }

    // SaveChanges would also save what the caller has changed so far, and need a savepoint.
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
        catch (DbException) when (!context.UsesPostgres())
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
