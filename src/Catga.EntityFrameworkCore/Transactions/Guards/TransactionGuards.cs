using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The guards of one unit of work. Each hook calls them in the order of the list.</summary>
internal sealed class TransactionGuards(UnitOfWork work)
{
    private readonly TransactionGuard[] _all =
    [
        new GetRequestGuard(work),
        new FailedNestedCommandGuard(work),
        new ClearedChangesGuard(work),
        new RepeatedSaveGuard(work),
        new RewriteGuard(work),
        new ResolvedConflictGuard(work),
        new KeyCopyGuard(work),
        new OutsideContextGuard(work),
        new FailedAttemptGuard(),
        new DomainEventGuard(work),
        new FailedLoginGuard(work),
    ];

    /// <summary>Returns a guard, for code that reports a fact which no hook carries.</summary>
    internal TGuard Get<TGuard>()
        where TGuard : TransactionGuard => (TGuard)Array.Find(_all, static guard => guard is TGuard)!;

    /// <inheritdoc cref="TransactionGuard.OnBegun"/>
    internal Action? OnBegun(DbContext context)
    {
        Action? release = null;
        foreach (TransactionGuard guard in _all)
            release += guard.OnBegun(context);
        return release;
    }

    /// <inheritdoc cref="TransactionGuard.OnSaving"/>
    internal void OnSaving(DbContext context)
    {
        foreach (TransactionGuard guard in _all)
            guard.OnSaving(context);
    }

    /// <inheritdoc cref="TransactionGuard.OnSaved"/>
    internal void OnSaved(DbContext context, bool hasSucceeded)
    {
        foreach (TransactionGuard guard in _all)
            guard.OnSaved(context, hasSucceeded);
    }

    /// <inheritdoc cref="TransactionGuard.PrepareUndo"/>
    internal Action? PrepareUndo()
    {
        Action? undo = null;
        foreach (TransactionGuard guard in _all)
            undo += guard.PrepareUndo();
        return undo;
    }

    /// <inheritdoc cref="TransactionGuard.OnReturned"/>
    internal void OnReturned()
    {
        foreach (TransactionGuard guard in _all)
            guard.OnReturned();
    }

    /// <inheritdoc cref="TransactionGuard.OnCommitting"/>
    internal void OnCommitting(CommitContent content)
    {
        foreach (TransactionGuard guard in _all)
            guard.OnCommitting(content);
    }

    /// <inheritdoc cref="TransactionGuard.OnEndedAsync"/>
    internal async Task OnEndedAsync(TransactionOutcome outcome)
    {
        foreach (TransactionGuard guard in _all)
            await guard.OnEndedAsync(outcome).ConfigureAwait(false);
    }
}
