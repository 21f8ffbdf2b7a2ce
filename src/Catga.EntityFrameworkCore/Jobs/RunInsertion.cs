using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Adds a run in the transaction of its caller, whether Catga or the application has begun it.</summary>
internal sealed class RunInsertion(ApplicationDatabase database, CurrentTransaction current, ServedDatabase served)
{
    /// <summary>Returns false if there is a run with this id.</summary>
    /// <param name="run">The run.</param>
    /// <param name="checksOtherTable">Whether the id can also be in the other one of the two tables for runs.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    internal async ValueTask<bool> TryAddAsync(JobRun run, bool checksOtherTable, CancellationToken cancellationToken)
    {
        string what = run.Queue is null ? "its delayed commands" : "its enqueued commands";
        await served.RequireAsync(current.Transaction?.IsElsewhere, what, cancellationToken).ConfigureAwait(false);
        return await (current.Transaction is { } transaction
            ? transaction.WriteAsync(context => AddAsync(context, cancellationToken), cancellationToken)
            : checksOtherTable ? database.RunInTransactionAsync(AddAsync, cancellationToken)
            : database.RunAsync(AddAsync, cancellationToken)).ConfigureAwait(false);

        async Task<bool> AddAsync(DbContext context, CancellationToken cancellationToken) =>
            await InsertAsync(context, run, cancellationToken).ConfigureAwait(false)
            && (!checksOtherTable || await KeepIfUniqueAsync(context, run).ConfigureAwait(false));
    }

    // Unlike a query, a primary key also sees what another transaction has not committed yet, and waits for it. So the
    // id is put into the other table for a moment. No cancellation may leave it there.
    private static async Task<bool> KeepIfUniqueAsync(DbContext context, JobRun run)
    {
        JobRun probe =
            run with { Queue = run.Queue is null ? "" : null, State = JobRunState.Cancelled, Content = "{}" };
        bool isUnique = await InsertAsync(context, probe, CancellationToken.None).ConfigureAwait(false);
        TableStatements table =
            new(context, (isUnique ? probe : run).Queue is null ? typeof(JobRunRow) : typeof(WorkRow));
        await context.RunQuietlyAsync(
            () => table.Delete((nameof(WorkRow.Id), run.Id)),
            static (command, token) => command.ExecuteNonQueryAsync(token),
            CancellationToken.None).ConfigureAwait(false);
        return isUnique;
    }

    private static Task<bool> InsertAsync(DbContext context, JobRun run, CancellationToken cancellationToken) =>
        context.TryInsertQuietlyAsync(JobRows.RowOf(run), cancellationToken);
}
