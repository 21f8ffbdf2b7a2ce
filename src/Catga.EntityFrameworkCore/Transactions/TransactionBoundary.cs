using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>
/// Begins and ends the part of the database's work that belongs to one attempt: a transaction, or a savepoint in the
/// transaction of the caller. Its disposal rolls back what was not committed.
/// </summary>
internal sealed class TransactionBoundary(HandlerTransaction transaction, TransactionParts parts) : IAsyncDisposable
{
    // The drivers have no common type or code for this error.
    private static readonly string[] BusyConnection =
        ["Connection is busy", "already in progress", "already in use", "an open DataReader"];

    private readonly DbContext _context = transaction.Context;
    private SemaphoreSlim? _slot;
    private IDbContextTransaction? _own;
    private Savepoint? _ofCaller;
    private Savepoint? _witness;
    private bool _hasOpened;

    internal IdleLimit Limit { get; } = new(transaction.Context);

    internal Guid Id => _own?.TransactionId ?? Guid.Empty;

    /// <summary>Takes a connection, and lets the other contexts of the scope take part.</summary>
    /// <param name="isNested">Whether a handler with a transaction in another scope waits for this one.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    internal async Task BeginAsync(bool isNested, CancellationToken cancellationToken)
    {
        try
        {
            await OpenAsync(isNested, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (Array.Exists(
            BusyConnection, text => failure.GetBaseException().Message.Contains(text, StringComparison.Ordinal)))
        {
            throw new InvalidOperationException(
                $"{transaction.Request.Name} cannot begin its transaction, because its sender is still reading a query "
                + $"of {_context.GetType().Name}. Read all rows first, or send the command in a service scope of its "
                + $"own. {failure.Message}",
                failure);
        }

        transaction.Others.Begin();
    }

    private async Task OpenAsync(bool isNested, CancellationToken cancellationToken)
    {
        if (transaction.IsOfCaller)
        {
            await _context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            _hasOpened = transaction.IsInDatabase = true;
            _ofCaller = await CreateSavepointAsync(cancellationToken).ConfigureAwait(false);
        }
        else
        {
            if (!isNested)
                _slot = await parts.Slots.TakeAsync(_context, cancellationToken).ConfigureAwait(false);
            _own = await _context.Database.BeginTransactionAsync(parts.Options.IsolationLevel, cancellationToken)
                .ConfigureAwait(false);
            transaction.IsInDatabase = true;

            // An older program learns of a dead connection before its handler runs.
            await parts.Database.MarkAsync(_context, mayWait: parts.Defaults.DefersMark, cancellationToken)
                .ConfigureAwait(false);

            // A savepoint ends with its transaction. Nothing else shows a deadlock that Dapper has met on MariaDB.
            if (parts.Defaults.NoticesLostTransactions && _context.Dialect().LosesTransactions)
                _witness = await CreateSavepointAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Throws an exception if the transaction has ended in a way that no interceptor has seen.</summary>
    internal async Task RequireOpenAsync()
    {
        try
        {
            await (_witness?.ReleaseAsync() ?? Task.CompletedTask).ConfigureAwait(false);

            // After the end, Npgsql refuses the question, and other drivers have no connection.
            if (IsConnected && _own?.GetDbTransaction() is { } own)
            {
                _ = own.IsolationLevel;
                _ = own.Connection ?? throw new InvalidOperationException("The transaction has completed.");
            }
        }
        catch (Exception failure) when (failure is InvalidOperationException or DbException && IsConnected)
        {
            throw TransactionEnd.Describe(transaction.Request, failure);
        }

        // The savepoint in the caller's transaction would show its end only after the save.
        if (transaction.IsOfCaller
            && await TransactionEnd.HasComeAsync(_context, asksServer: true).ConfigureAwait(false))
            throw TransactionEnd.Describe(transaction.Request, cause: null);
    }

    internal async Task CommitAsync()
    {
        // A cancellation during the commit would leave the outcome open.
        transaction.IsCommitting = true;
        await (_own?.CommitAsync(CancellationToken.None) ?? _ofCaller!.ReleaseAsync()).ConfigureAwait(false);
        _ofCaller = null;
    }

    public async ValueTask DisposeAsync()
    {
        transaction.IsInDatabase = false;
        transaction.Beginning = null;
        try
        {
            if (_own is not null)
                await _own.DisposeAsync().ConfigureAwait(false);
            else if (_ofCaller is not null)
                await RollBackAsync(_ofCaller).ConfigureAwait(false);
        }
        finally
        {
            _slot?.Release();
            await Limit.DisposeAsync().ConfigureAwait(false);
            if (_hasOpened)
                await _context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private bool IsConnected =>
        _context.IsRelational() && _context.Database.GetDbConnection().State == ConnectionState.Open;

    private async Task<Savepoint> CreateSavepointAsync(CancellationToken cancellationToken)
    {
        Savepoint savepoint = new(_context);
        await savepoint.CreateAsync(cancellationToken).ConfigureAwait(false);
        return savepoint;
    }

    private async Task RollBackAsync(Savepoint savepoint)
    {
        try
        {
            if (IsConnected)
                await savepoint.RollBackAsync().ConfigureAwait(false);
        }
        catch (Exception) when (transaction.Broken is { } cause)
        {
            // The whole transaction of the caller is gone. Its execution strategy must see why.
            ExceptionDispatchInfo.Throw(cause);
        }
    }
}
