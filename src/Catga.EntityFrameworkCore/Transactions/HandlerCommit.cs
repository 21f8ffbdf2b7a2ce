using System.Diagnostics;
using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The steps between the success of a handler and the end of its transaction.</summary>
internal sealed class HandlerCommit(
    HandlerTransaction transaction, TransactionParts parts, RunningCommand? command, bool canRepeat)
{
    private readonly DbContext _context = transaction.Context;
    private readonly long _start = Stopwatch.GetTimestamp();

    internal TransactionBoundary Boundary { get; } = new(transaction, parts);

    /// <summary>The row that shows whether the commit has succeeded; null while it certainly has not.</summary>
    internal ReplyRow? Proof { get; set; }

    /// <summary>Ends the run, unless its row is in another database, or somebody else commits.</summary>
    internal Func<ValueTask<bool>>? EndRun { get; } =
        transaction.IsElsewhere || transaction.IsOfCaller ? null : command?.EndRun;

    /// <summary>Commits the success of a handler. Returns null if the transaction is committed.</summary>
    internal async Task<CatgaError?> RunAsync<TResponse>(TResponse response, CancellationToken cancellationToken)
    {
        transaction.NoteSuccess(transaction.Request, cancellationToken);
        using FinishedWork work = parts.Finish(transaction.IsBrokenOff, cancellationToken);
        try
        {
            // The last save would notice the cancellation, but Catga has saved the changes of nested commands before.
            if (transaction is { IsBrokenOff: true, Nested.Exist: true })
                cancellationToken.ThrowIfCancellationRequested();
            CatgaError? error = await RunStepsAsync(response, work.Token).ConfigureAwait(false);
            if (error is null)
                NameIncompleteWork();
            return error;
        }
        catch (OperationCanceledException) when (work.Token.IsCancellationRequested
            && parts.Commands.Leadership?.Lost.IsCancellationRequested != true)
        {
            parts.Contexts.WarnOfBrokenOffWork(transaction.Request);
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    private async Task<CatgaError?> RunStepsAsync<TResponse>(TResponse response, CancellationToken cancellationToken)
    {
        await transaction.RequireAsync(cancellationToken).ConfigureAwait(false);
        RequireNoFailedRequest();
        await Boundary.RequireOpenAsync().ConfigureAwait(false);
        ReplyRow? proof = canRepeat ? parts.Replies.CreateProof(transaction.Request.Name) : null;
        bool isBatched = !transaction.IsOfCaller && BatchedCommit.IsPossible(_context);

        // An error now ends the transaction, so nothing returns to a savepoint.
        using (new SavepointScope(_context, isEnabled: false))
        {
            await RequireNoCaughtErrorAsync(isBatched, cancellationToken).ConfigureAwait(false);
            await transaction.SaveChangesAsync(cancellationToken).ConfigureAwait(false);

            // The handlers of domain events have run during the save, and can have caught an error too.
            await transaction.RequireAsync(cancellationToken).ConfigureAwait(false);

            // Two transactions that change the same row wait for each other. Messages are stored after that, and so
            // get the order of the commits.
            OutboxRow[] messages =
                await transaction.Messages.TakeAsync(_context, cancellationToken).ConfigureAwait(false);
            NameEmptyKeys(response, messages);
            await StoreRowsAsync(proof, messages, isBatched, cancellationToken).ConfigureAwait(false);
        }

        transaction.Others.RequireNoChangesOutside();
        Proof = proof;
        return await PassKeyFenceAsync().ConfigureAwait(false)
            ?? await PassFenceAsync().ConfigureAwait(false)
            ?? await EndRunAsync().ConfigureAwait(false)
            ?? await CommitAsync().ConfigureAwait(false);
    }

    internal CatgaError OutcomeUnknown(Guid transactionId, Exception failure) => ClusterErrors.OutcomeUnknown(
        parts.Commands.Current?.CommandId ?? transactionId,
        $"The database has not confirmed the commit: {failure.Message} {ExplainIdleEnd(failure)}".TrimEnd());

    internal string? ExplainIdleEnd(Exception failure) => _context.Dialect()
        .ExplainIdleEnd(failure, transaction.Request, Stopwatch.GetElapsedTime(_start) > parts.Database.IdleLimit);

    private void RequireNoFailedRequest()
    {
        if (transaction.FailedRequest is { } failed)
        {
            throw new InvalidOperationException(
                $"The changes of {transaction.Request.Name} cannot be saved, because {failed.Name} has failed in the "
                + $"same transaction. Return the error of {failed.Name}, or send it in a service scope of its own. "
                + "With Catga:Defaults = 2 and savepoints, only the failed request is undone.");
        }
    }

    // A batch learns of such an error by itself.
    private Task RequireNoCaughtErrorAsync(bool isBatched, CancellationToken cancellationToken)
    {
        transaction.HasWritten |= canRepeat || transaction.Replies.Count > 0 || transaction.IsOfCaller;
        return isBatched ? Task.CompletedTask : BatchedCommit.RequireNoErrorAsync(transaction, cancellationToken);
    }

    // A correct program can go on in both cases, so neither is rolled back.
    private void NameIncompleteWork()
    {
        if (transaction is { IsBrokenOff: true, Others.Saves.Count: > 0 })
            parts.Contexts.WarnOfCommittedPart(transaction.Request);
        if (transaction.EventFailure is { } caught)
            parts.Contexts.WarnOfFailedEvent(transaction.Request, caught);
    }

    private void NameEmptyKeys<TResponse>(TResponse response, OutboxRow[] messages)
    {
        if (transaction.Others.Saves.Keys is not { Exist: true } keys)
            return;

        keys.NoteResponse(transaction.Request, response);
        keys.Check(transaction.Request, messages);
    }

    private async Task StoreRowsAsync(
        ReplyRow? proof, OutboxRow[] messages, bool isBatched, CancellationToken cancellationToken)
    {
        (ReplyRow[] added, ReplyRow[] begun) = transaction.Replies.Take();
        TableRow[] rows = [.. proof is null ? added : [proof, .. added], .. messages];
        if (isBatched)
        {
            transaction.Batch = new(transaction, rows, begun);
            return;
        }

        await transaction.Replies.CompleteAsync(begun, cancellationToken).ConfigureAwait(false);

        // If an older relay can wait for this transaction, and no other process would end it, the database has to.
        if (messages.Length > 0 && !transaction.IsOfCaller && _context.Dialect().LocksScannedRows
            && !parts.Options.EndsFrozenTransactions)
        {
            string set =
                await Boundary.Limit.PrepareAsync(parts.Options.RelayLease, cancellationToken).ConfigureAwait(false);
            await _context.AskSessionAsync(set.TrimEnd(), cancellationToken).ConfigureAwait(false);
        }

        await _context.InsertAsync(rows, cancellationToken).ConfigureAwait(false);
    }

    // The commit of a caller's own transaction checks the key itself.
    private ValueTask<CatgaError?> PassKeyFenceAsync() =>
        transaction.IsOfCaller && _context.Database.CurrentTransaction is not null
            ? default
            : parts.Keys.PassAsync(_context, Boundary.Limit);

    private async ValueTask<CatgaError?> PassFenceAsync() =>
        parts.Fence is { } fence
        && !await fence.IsOpenAsync(_context, Boundary.Limit, CancellationToken.None).ConfigureAwait(false)
            ? command?.Withdraw() ?? RunningCommand.LeaderChanged
            : null;

    private async ValueTask<CatgaError?> EndRunAsync() =>
        EndRun is null || await EndRun().ConfigureAwait(false) ? null : command!.Withdraw();

    private async Task<CatgaError?> CommitAsync()
    {
        try
        {
            await Boundary.CommitAsync().ConfigureAwait(false);
            return transaction.Batch is { IsRefused: true } ? command!.Withdraw() : null;
        }
        catch (Exception failure) when (!canRepeat && !transaction.IsOfCaller
            && CommitFailure.IsOpen(failure, _context.Database.GetDbConnection()))
        {
            return OutcomeUnknown(Boundary.Id, failure);
        }
    }
}
