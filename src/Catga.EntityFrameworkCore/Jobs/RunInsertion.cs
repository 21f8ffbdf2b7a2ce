using System.Transactions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Adds a run in the transaction of its caller, whether Catga or the application has begun it.</summary>
internal sealed class RunInsertion(
    ApplicationDatabase database,
    CurrentTransaction current,
    PrimaryDatabaseCheck primary,
    EnqueueAndClaimBatcher? batcher,
    RunClaimer claims)
{
    // A large command would delay the other commands in its batch.
    private const int MaxBatchedLength = 16_384;

    /// <summary>
    /// Returns false if there is a run with this ID. <paramref name="checksOtherTable"/> says whether the ID can also
    /// exist in the other of the two run tables.
    /// </summary>
    internal async ValueTask<bool> TryAddAsync(JobRun run, bool checksOtherTable, CancellationToken cancellationToken)
    {
        current.Transaction?.CheckForEmptyKeys($"the command {run.Message}", run.Content);
        bool isAdded = await StoreAsync(run, checksOtherTable, cancellationToken).ConfigureAwait(false);
        claims.RecordStored(run);
        if (checksOtherTable)
            current.Transaction?.RecordIdCheck(run.Message);
        return isAdded;
    }

    /// <inheritdoc cref="IRunStore.TryAddAndClaimAsync"/>
    internal async ValueTask<JobRun?> TryAddAndClaimAsync(
        JobRun run, IFreeSlot slot, CancellationToken cancellationToken) => !CanShare(run)
        ? null
        : await database.RunAsync(
            async (context, token) => await CanShareAsync(context, token).ConfigureAwait(false)
                ? await claims.TryAddAndClaimAsync(context, run, slot, token).ConfigureAwait(false)
                : null,
            cancellationToken).ConfigureAwait(false);

    // A generated ID conflicts with no other row, so its statement never waits, and can be repeated.
    private bool CanShare(JobRun run) => batcher is not null && current.Transaction is null
        && Transaction.Current is null
        && run is { HasOwnId: false, IsDelivery: false, Content.Length: <= MaxBatchedLength };

    private async ValueTask<bool> CanShareAsync(DbContext context, CancellationToken cancellationToken) =>
        SessionSetupComparison.HasNoSetup(context)
        && !await primary.IsOtherDatabaseAsync(context, cancellationToken).ConfigureAwait(false);

    private async Task<bool> StoreAsync(JobRun run, bool checksOtherTable, CancellationToken cancellationToken)
    {
        if (CanShare(run)
            && await database.RunAsync((context, token) => TryShareAsync(context, run, token), cancellationToken)
                .ConfigureAwait(false))
        {
            return true;
        }

        string what = run.Queue is null ? "its delayed commands" : "its enqueued commands";
        await primary.RequireAsync(current.Transaction?.UsesOtherDatabase, what, cancellationToken)
            .ConfigureAwait(false);
        return await (current.Transaction is { } transaction
            ? transaction.WriteAsync(context => ChooseAsync(context, cancellationToken), cancellationToken)
            : database.RunAsync(ChooseAsync, cancellationToken)).ConfigureAwait(false);

        async Task<bool> ChooseAsync(DbContext context, CancellationToken cancellationToken)
        {
            Statement[]? batch = CreateBatch(context, run, checksOtherTable);
            if (checksOtherTable && current.Transaction is null && Transaction.Current is null)
            {
                return await (batch is null
                    ? database.RunInTransactionAsync(AddAsync, cancellationToken)
                    : database.TryChangeAllAsync(context, batch, cancellationToken)).ConfigureAwait(false);
            }

            return batch is null
                ? await AddAsync(context, cancellationToken).ConfigureAwait(false)
                : await Statement.SendAsync(context, batch, read: null, cancellationToken).ConfigureAwait(false)
                    is [.., not 0];
        }

        async Task<bool> AddAsync(DbContext context, CancellationToken cancellationToken) =>
            await InsertAsync(context, run, cancellationToken).ConfigureAwait(false)
            && (!checksOtherTable || await KeepIfUniqueAsync(context, run).ConfigureAwait(false));
    }

    private async Task<bool> TryShareAsync(DbContext context, JobRun run, CancellationToken cancellationToken) =>
        await CanShareAsync(context, cancellationToken).ConfigureAwait(false)
        && CreateBatch(context, run, checksOtherTable: false) is { } batch
        && await batcher!.TrySendAsync(batch, read: null, cancellationToken).ConfigureAwait(false);

    /// <summary>Creates a batch whose last statement inserts the run; null if it cannot be batched.</summary>
    private static Statement[]? CreateBatch(DbContext context, JobRun run, bool checksOtherTable)
    {
        (TableRow row, string? skip) = (JobChangeWriter.RowOf(run), context.Dialect().SkipDuplicate);
        if (BatchTable.Find(context, row.GetType()) is not { IsUnmodified: true } table)
            return null;
        if (!checksOtherTable)
            return [table.Insert(row, skip)];

        // Both kinds of runs must write to the scheduler's table first. Otherwise, two with one id can deadlock.
        if (run.Queue is null)
            return null;

        TableRow probe = JobChangeWriter.RowOf(ProbeOf(run) with { Message = "" });
        return BatchTable.Find(context, probe.GetType()) is { IsUnmodified: true } other
            ? [other.Insert(probe, skip), table.Insert(row, probed: other)]
            : null;
    }

    // Unlike a query, a primary key also sees what another transaction has not committed yet, and waits for it. So a
    // probe row with the ID is inserted into the other table for a moment.
    internal static JobRun ProbeOf(JobRun run) =>
        run with { Queue = run.Queue is null ? "" : null, State = JobRunState.Cancelled, Content = "{}" };

    // This cannot be canceled, because that could leave the probe row in its table.
    private static async Task<bool> KeepIfUniqueAsync(DbContext context, JobRun run)
    {
        JobRun probe = ProbeOf(run);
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
        MySqlRunLocking.TryInsertAsync(context, JobChangeWriter.RowOf(run), cancellationToken);
}
