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
    private readonly List<TableRow> _rows = [];

    internal TransactionBoundary Boundary { get; } = new(transaction, parts);

    /// <summary>The row that shows whether the commit has succeeded; null while it certainly has not.</summary>
    internal ReplyRow? Proof { get; set; }

    /// <summary>Ends the run, unless its row is in another database, or somebody else commits.</summary>
    internal Func<ValueTask<bool>>? EndRun { get; } =
        transaction.IsElsewhere || transaction.IsOfCaller ? null : command?.EndRun;

    /// <summary>Runs the steps. Returns null if the transaction is committed.</summary>
    internal async Task<CatgaError?> RunAsync(ReplyRow? reply, CancellationToken cancellationToken)
    {
        await transaction.RequireAsync(cancellationToken).ConfigureAwait(false);
        RequireNoFailedRequest();
        await Boundary.RequireOpenAsync().ConfigureAwait(false);
        ReplyRow? proof = canRepeat ? parts.Replies.CreateProof(transaction.Request.Name) : null;
        await RecordRepliesAsync(proof, reply, cancellationToken).ConfigureAwait(false);
        bool isBatched = !transaction.IsOfCaller && BatchedCommit.IsPossible(_context);

        // An error now ends the transaction, so nothing returns to a savepoint.
        using (new SavepointScope(_context, isEnabled: false))
        {
            await RequireNoCaughtErrorAsync(isBatched, cancellationToken).ConfigureAwait(false);
            await transaction.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            await StoreRowsAsync(isBatched, cancellationToken).ConfigureAwait(false);
        }

        transaction.Others.RequireNoChangesOutside();

        // The handlers of domain events have run during the save, and can have caught an error too.
        await transaction.RequireAsync(cancellationToken).ConfigureAwait(false);
        Proof = proof;
        return await PassFenceAsync().ConfigureAwait(false)
            ?? await EndRunAsync().ConfigureAwait(false)
            ?? await CommitAsync().ConfigureAwait(false);
    }

    internal CatgaError OutcomeUnknown(Guid transactionId, Exception failure) => ClusterErrors.OutcomeUnknown(
        parts.Commands.Current?.CommandId ?? transactionId,
        $"The database has not confirmed the commit: {failure.Message}");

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

    private async Task RecordRepliesAsync(ReplyRow? proof, ReplyRow? reply, CancellationToken cancellationToken)
    {
        if (proof is not null)
            _rows.Add(proof);
        if (reply is not null && command!.Recording is { IsFirst: true })
            _rows.Add(reply);
        else if (reply is not null)
            await transaction.CompleteAsync(reply, isOwn: true, cancellationToken).ConfigureAwait(false);
    }

    // A batch learns of such an error by itself.
    private Task RequireNoCaughtErrorAsync(bool isBatched, CancellationToken cancellationToken)
    {
        transaction.HasWritten |= _rows.Count > 0 || transaction.IsOfCaller;
        return isBatched ? Task.CompletedTask : BatchedCommit.RequireNoErrorAsync(transaction, cancellationToken);
    }

    // Two transactions that change the same row wait for each other. Messages are stored after that, and so get the
    // order of the commits.
    private async Task StoreRowsAsync(bool isBatched, CancellationToken cancellationToken)
    {
        OutboxRow[] messages = await transaction.Messages.TakeAsync(_context, cancellationToken).ConfigureAwait(false);
        _rows.AddRange(messages);
        if (isBatched)
        {
            transaction.Batch = new(transaction, _rows);
            return;
        }

        await transaction.WriteReplyAsync(cancellationToken).ConfigureAwait(false);

        // If an older relay can wait for this transaction, and no other process would end it, the database has to.
        if (messages.Length > 0 && !transaction.IsOfCaller && _context.Dialect().LocksScannedRows
            && !parts.Options.EndsFrozenTransactions)
        {
            string set =
                await Boundary.Limit.PrepareAsync(parts.Options.RelayLease, cancellationToken).ConfigureAwait(false);
            await _context.AskSessionAsync(set.TrimEnd(), cancellationToken).ConfigureAwait(false);
        }

        await _context.InsertAsync(_rows, cancellationToken).ConfigureAwait(false);
    }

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
