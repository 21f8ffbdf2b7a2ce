using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Prevents a handler from ending its enclosing transaction, and tracks its savepoints.</summary>
internal sealed class TransactionOwnershipInterceptor(
    CurrentTransaction current,
    CallerTransactionTracker callers,
    AfterCommitActionRunner actions,
    CommitFenceInterceptor fences) : DbTransactionInterceptor
{
    public override InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (Find(eventData) is null)
            return PrepareCallerCommitAsync(transaction, eventData, result, default).AsTask().GetAwaiter().GetResult();
        if (Find(eventData) is not { State: not UnitOfWorkState.Committing } work)
            return result;

        throw work.Doom(new InvalidOperationException(
            $"The {work.Request.Name} handler has tried to commit the transaction that Catga manages, so nothing is "
            + "saved. Make your unit of work save without committing when it does not own the transaction, or add "
            + "[NotTransactional] to the handler and remove any [Transactional]."));
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        Find(eventData) is { State: UnitOfWorkState.Committing, Batch: { } batch }
            ? batch.CommitAsync(transaction, cancellationToken)
            : Find(eventData) is null ? PrepareCallerCommitAsync(transaction, eventData, result, cancellationToken)
            : new(TransactionCommitting(transaction, eventData, result));

    public override void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) =>
        TransactionCommittedAsync(transaction, eventData).GetAwaiter().GetResult();

    public override async Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        callers.RecordCommit(eventData.Context);
        await fences.ResetSessionAsync(eventData.Context).ConfigureAwait(false);
        await actions.RunWaitingAsync(eventData.Context).ConfigureAwait(false);
    }

    public override void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (Find(eventData) is { } work)
        {
            work.Doom(new InvalidOperationException(
                $"The {work.Request.Name} handler rolled back its transaction and then continued, so nothing is saved. "
                + "Return an error instead, or roll back to a savepoint."));
        }
    }

    public override Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionRolledBack(transaction, eventData);
        return Task.CompletedTask;
    }

    public override InterceptionResult CreatingSavepoint(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result) =>
        CreatingSavepointAsync(transaction, eventData, result).AsTask().GetAwaiter().GetResult();

    public override async ValueTask<InterceptionResult> CreatingSavepointAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        if (Find(eventData) is not { IsEnlisted: false })
            actions.RecordSavepoint(eventData.Context);
        if (Find(eventData) is { } work)
        {
            await work.PrepareSavepointAsync(cancellationToken).ConfigureAwait(false);
            work.Messages.Savepoints++;
        }

        return result;
    }

    public override void ReleasedSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        actions.FindWaiting(eventData.Context)?.Savepoints -= 1;
        Find(eventData)?.Messages.Savepoints -= 1;
    }

    public override Task ReleasedSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        ReleasedSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    public override void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        actions.FindWaiting(eventData.Context)?.HasRolledBack = true;
        Find(eventData)?.Guards.Get<RepeatedSaveGuard>().Forget();
        if (Find(eventData) is { Messages.MayLoseSome: true } work)
            work.Messages.RollBack();
    }

    public override Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    private async ValueTask<InterceptionResult> PrepareCallerCommitAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken)
    {
        if (actions.FindWaiting(eventData.Context) is { } waiting)
            await waiting.DiscardUndoneAsync(eventData.Context!, cancellationToken).ConfigureAwait(false);
        return await fences.RequireAsync(eventData.Context, transaction, result).ConfigureAwait(false);
    }

    private UnitOfWork? Find(DbContextEventData source) =>
        current.Transaction is { Boundary.HasBegun: true } work && work.Contains(source.Context) ? work : null;
}
