using System.Diagnostics;
using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.ResultTypes;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Commits a unit of work after its handler has succeeded.</summary>
internal sealed class CommitPipeline(
    UnitOfWork work, TransactionServices shared, RunningCommand? command, bool canRepeat)
{
    /// <summary>
    /// The steps of the commit after the entities are saved, in order. An error in one rolls everything back.
    /// Transactions that change the same row have waited for each other by then, so their messages are in commit order.
    /// </summary>
    private static readonly Func<CommitPipeline, CancellationToken, ValueTask<CatgaError?>>[] Participants =
    [
        static (commit, token) => commit.StoreRepliesAndMessagesAsync(token),
        static (commit, _) => commit.PassKeyFenceAsync(),
        static (commit, _) => commit.PassLeaderFenceAsync(),
        static (commit, _) => new(commit.FindLostLock()),
        static (commit, _) => commit.EndRunAsync(),
    ];

    private readonly DbContext _context = work.Context;
    private readonly long _start = Stopwatch.GetTimestamp();
    private bool _isBatched;
    private object? _response;
    private ResultType? _responseKind;

    /// <summary>The row that shows whether the commit has succeeded; null while it certainly has not.</summary>
    internal ReplyRow? Marker { get; set; }

    /// <summary>What has become of the transaction if the attempt has failed.</summary>
    internal TransactionOutcome OutcomeOfFailure { get; private set; } = TransactionOutcome.RolledBack;

    /// <summary>Ends the run, unless its row is in another database, or the application commits.</summary>
    internal Func<object?, ValueTask<bool>>? EndRun { get; } =
        work.UsesOtherDatabase || work.IsEnlisted ? null : command?.EndRun;

    /// <summary>Whether the caller owns the transaction, so that the caller's commit checks the fences.</summary>
    private bool CallerCommits => work.IsEnlisted && _context.Database.CurrentTransaction is not null;

    /// <summary>Returns null if the transaction is committed.</summary>
    internal async Task<CatgaError?> RunAsync<TResponse>(TResponse response, CancellationToken cancellationToken)
    {
        _response = response;
        _responseKind = ResultType.For<TResponse>.Type;
        work.RecordCommandReturn();
        using CommitGracePeriod grace = shared.StartGracePeriod(cancellationToken);
        try
        {
            await SaveEntitiesAsync(grace.Token).ConfigureAwait(false);
            foreach (var participant in Participants)
            {
                if (await participant(this, grace.Token).ConfigureAwait(false) is { } refusal)
                    return refusal;
            }

            return await CommitAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (grace.Token.IsCancellationRequested
            && shared.Commands.Leadership?.Lost.IsCancellationRequested != true)
        {
            ContextLog.IsBrokenOff(shared.Warnings, work.Request.Name);
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    internal CatgaError OutcomeUnknown(Guid transactionId, Exception failure) => ClusterErrors.OutcomeUnknown(
        shared.Commands.Current?.CommandId ?? transactionId,
        $"The database did not confirm the commit: {failure.Message} {ExplainIdleEnd(failure)}".TrimEnd());

    internal string? ExplainIdleEnd(Exception failure) => _context.Dialect()
        .ExplainIdleEnd(
            failure, work.Request, Stopwatch.GetElapsedTime(_start) > shared.Database.IdleTransactionTimeout);

    private async Task SaveEntitiesAsync(CancellationToken cancellationToken)
    {
        await work.RequireAsync(cancellationToken).ConfigureAwait(false);
        work.Guards.OnReturned();
        await work.Boundary.RequireOpenAsync(work.Request).ConfigureAwait(false);
        _isBatched = !work.IsEnlisted && new BatchingCapabilities(_context).CanBatchCommit;

        // A batch itself detects an error that the handler has caught.
        if (!_isBatched)
            await BatchedCommit.RequireNoErrorAsync(work, cancellationToken).ConfigureAwait(false);

        // An error now ends the transaction, so no savepoint is needed.
        using AutoSavepointSettingScope savepoints = new(_context, isEnabled: false);
        await work.SaveChangesAsync(isLast: true, cancellationToken).ConfigureAwait(false);

        // The handlers of domain events have run during the save, and may have caught an error too.
        await work.RequireAsync(cancellationToken).ConfigureAwait(false);
    }

    // The inbox and the outbox are one participant, because their rows share one statement or batch.
    private async ValueTask<CatgaError?> StoreRepliesAndMessagesAsync(CancellationToken cancellationToken)
    {
        using AutoSavepointSettingScope savepoints = new(_context, isEnabled: false);
        OutboxRow[] messages = await work.Messages.TakeAsync(_context, cancellationToken).ConfigureAwait(false);
        ReplyRow? marker = canRepeat ? shared.Replies.CreateMarker(work.Request.Name) : null;
        (ReplyRow[] added, ReplyRow[] begun) = work.Replies.Take();
        TableRow[] rows = [.. marker is null ? added : [marker, .. added], .. messages];
        if (_isBatched)
        {
            work.UseBatch(new(work, rows, begun));
        }
        else
        {
            await work.Replies.CompleteAsync(begun, cancellationToken).ConfigureAwait(false);
            if (messages.Length > 0)
                await LimitIdleTimeAsync(cancellationToken).ConfigureAwait(false);
            await _context.InsertAsync(rows, cancellationToken).ConfigureAwait(false);
        }

        // A failure after the marker is set can be that of the commit, so its outcome has to be looked up.
        work.Guards.OnCommitting(new(_response, _responseKind, messages));
        Marker = marker;
        return null;
    }

    // An older relay may wait for this transaction. If no other process would end it after a freeze, the database must.
    private async Task LimitIdleTimeAsync(CancellationToken cancellationToken)
    {
        if (work.IsEnlisted || !_context.Dialect().LocksScannedRows || shared.Options.EndsFrozenTransactions)
            return;

        string set =
            await work.Boundary.IdleTimeout.PrepareAsync(shared.Options.RelayLease, cancellationToken)
                .ConfigureAwait(false);
        await _context.ExecuteInSessionAsync(set.TrimEnd(), cancellationToken).ConfigureAwait(false);
    }

    private ValueTask<CatgaError?> PassKeyFenceAsync() =>
        CallerCommits ? default : shared.KeyFence.PassAsync(_context, work.Boundary.IdleTimeout);

    private async ValueTask<CatgaError?> PassLeaderFenceAsync()
    {
        IdleTransactionTimeout timeout = work.Boundary.IdleTimeout;
        if (shared.Commands.Running?.Leadership is not { } leadership)
        {
            return CallerCommits
                ? null
                : await shared.Commits.PassLeaderAsync(_context, timeout, isOfApplication: false).ConfigureAwait(false);
        }

        return await shared.LeaderFence.IsOpenAsync(_context, leadership, timeout).ConfigureAwait(false)
            ? null
            : command?.Withdraw() ?? RunningCommand.LeaderChanged;
    }

    private CatgaError? FindLostLock() => work.FindLostLock();

    private async ValueTask<CatgaError?> EndRunAsync() =>
        EndRun is null || await EndRun(_response).ConfigureAwait(false) ? null : command!.Withdraw();

    private async Task<CatgaError?> CommitAsync()
    {
        try
        {
            await work.CommitAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (work.Boundary is OwnedBoundary owned
            && CommitFailureClassifier.IsOpen(failure, _context.Database.GetDbConnection()))
        {
            OutcomeOfFailure = TransactionOutcome.Unknown;
            if (canRepeat)
                throw;
            return OutcomeUnknown(owned.Id, failure);
        }

        return work.Batch is { HasConditionFailed: true } ? command!.Withdraw() : null;
    }
}
