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

    /// <summary>Returns false if there is a run with this ID.</summary>
    internal async ValueTask<bool> TryAddAsync(JobRun run, CancellationToken cancellationToken)
    {
        current.Transaction?.CheckForEmptyKeys($"the command {run.Message}", run.Content);
        bool isAdded = await StoreAsync(run, cancellationToken).ConfigureAwait(false);
        claims.RecordStored(run);
        if (run is { HasOwnId: true, IsDelivery: false })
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
        && Transaction.Current is null && !database.IsFenced
        && run is { HasOwnId: false, IsDelivery: false, Content.Length: <= MaxBatchedLength };

    private async ValueTask<bool> CanShareAsync(DbContext context, CancellationToken cancellationToken) =>
        SessionSetupComparison.HasNoSetup(context)
        && !await primary.IsOtherDatabaseAsync(context, cancellationToken).ConfigureAwait(false);

    private async Task<bool> StoreAsync(JobRun run, CancellationToken cancellationToken)
    {
        if (CanShare(run)
            && await database.RunAsync((context, token) => TryShareAsync(context, run, token), cancellationToken)
                .ConfigureAwait(false))
        {
            return true;
        }

        await primary.RequireAsync(current.Transaction?.UsesOtherDatabase, "its enqueued commands", cancellationToken)
            .ConfigureAwait(false);
        return await (current.Transaction is { } transaction
            ? transaction.WriteAsync(context => ChooseAsync(context, cancellationToken), cancellationToken)
            : database.IsFenced ? database.RunInTransactionAsync(ChooseAsync, cancellationToken)
            : database.RunAsync(ChooseAsync, cancellationToken)).ConfigureAwait(false);

        async Task<bool> ChooseAsync(DbContext context, CancellationToken cancellationToken) =>
            CreateBatch(context, run) is { } batch
                ? await Statement.SendAsync(context, batch, read: null, cancellationToken).ConfigureAwait(false)
                    is [.., not 0]
                : await MySqlRunLocking.TryInsertAsync(context, WorkRow.Create(run), cancellationToken)
                    .ConfigureAwait(false);
    }

    private async Task<bool> TryShareAsync(DbContext context, JobRun run, CancellationToken cancellationToken) =>
        await CanShareAsync(context, cancellationToken).ConfigureAwait(false)
        && CreateBatch(context, run) is { } batch
        && await batcher!.TrySendAsync(batch, read: null, cancellationToken).ConfigureAwait(false);

    /// <summary>Creates a batch that inserts the run; null if it cannot be batched.</summary>
    private static Statement[]? CreateBatch(DbContext context, JobRun run) =>
        BatchTable.Find(context, typeof(WorkRow)) is { IsUnmodified: true } table
            ? [table.Insert(WorkRow.Create(run), context.Dialect().SkipDuplicate)]
            : null;
}
