using Catga.EntityFrameworkCore.Tables;
using Catga.ResultTypes;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>One rule that a <see cref="UnitOfWork"/> enforces. <see cref="TransactionGuards"/> lists them.</summary>
/// <remarks>
/// Each attempt of a command has its own guards. A guard overrides the hooks that it needs, and throws an exception to
/// roll the transaction back.
/// </remarks>
internal abstract class TransactionGuard
{
    /// <summary>A context takes part: the handler's own as the attempt begins, and each other as it joins.</summary>
    /// <returns>Removes the event handlers that the guard has added to the context; null if there are none.</returns>
    internal virtual Action? OnBegun(DbContext context) => null;

    /// <summary>Catga is about to save a context. The saves of the application do not call this hook.</summary>
    internal virtual void OnSaving(DbContext context)
    {
    }

    /// <summary>The save that <see cref="OnSaving"/> has announced is over.</summary>
    internal virtual void OnSaved(DbContext context, bool hasSucceeded)
    {
    }

    /// <summary>A nested command or an attempt of a handler begins, which can be undone alone.</summary>
    /// <returns>What to do if it is undone; null for nothing.</returns>
    internal virtual Action? PrepareUndo() => null;

    /// <summary>The handler and its behaviors have succeeded, and the last save follows.</summary>
    internal virtual void OnReturned()
    {
    }

    /// <summary>Everything is saved. Only the fences and the commit remain.</summary>
    internal virtual void OnCommitting(CommitContent content)
    {
    }

    /// <summary>The transaction is over, and its contexts belong to the caller again.</summary>
    internal virtual Task OnEndedAsync(TransactionOutcome outcome) => Task.CompletedTask;
}

/// <summary>What leaves a transaction when it commits.</summary>
/// <param name="Response">The response of the handler.</param>
/// <param name="ResponseKind">Reads the response if it is a result type.</param>
/// <param name="Messages">The messages for the outbox.</param>
internal readonly record struct CommitContent(object? Response, ResultType? ResponseKind, OutboxRow[] Messages);

/// <summary>How a transaction has ended.</summary>
internal enum TransactionOutcome
{
    RolledBack,
    Committed,

    /// <summary>The database has not confirmed the commit.</summary>
    Unknown,
}
