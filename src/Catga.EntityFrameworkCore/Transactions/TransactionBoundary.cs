using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Begins and ends a <see cref="UnitOfWork"/> in the database.</summary>
/// <param name="context">The context of the handler.</param>
/// <param name="outer">The unit of work of the sender, which can use the same connection.</param>
internal abstract class TransactionBoundary(DbContext context, UnitOfWork? outer)
{
    // The drivers have no common type or code for this error.
    private static readonly string[] BusyConnection =
        ["Connection is busy", "command is already in progress", "already in use", "an open DataReader"];

    // The errors of Npgsql, MySqlConnector, SqlClient and Entity Framework for a second transaction on a connection.
    private static readonly string[] SecondTransaction =
    [
        "nested/concurrent transactions aren't supported", "Can't enlist in a Transaction",
        "a local transaction is in progress", "ambient transaction has been detected",
    ];

    internal DbContext Context => context;

    internal IdleTransactionTimeout IdleTimeout { get; } = new(context);

    /// <summary>The number of units of work around this one. It is part of the names of its savepoints.</summary>
    internal int Depth { get; } = outer is null ? 0 : outer.Boundary.Depth + 1;

    /// <summary>Whether the transaction has a connection, so that the interceptors must guard it.</summary>
    internal bool HasBegun { get; private protected set; }

    private protected bool IsConnected =>
        context.IsRelational() && context.Database.GetDbConnection().State == ConnectionState.Open;

    internal static InvalidOperationException DescribeEnd(Type request, Exception? cause) => new(
        $"The {request.Name} transaction has ended before its handler returned, because of a commit, rollback, "
        + "deadlock or schema change. Some of the handler's statements may be committed. Catga stores nothing more, "
        + "and does not retry the command. Let database errors propagate, or use [NotTransactional].",
        cause);

    internal static bool IsBusy(Exception failure) => Mentions(failure.GetBaseException(), BusyConnection);

    internal static bool IsSecondTransaction(Exception failure) => Mentions(failure, SecondTransaction);

    internal async Task BeginAsync(Type request, CancellationToken cancellationToken)
    {
        try
        {
            await OpenAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsBusy(failure))
        {
            throw new InvalidOperationException(
                $"{request.Name} cannot begin its transaction, because its sender is still reading a query from "
                + $"{context.GetType().Name}. Read all rows first, or send the command in a service scope of its own. "
                + $"{failure.Message}",
                failure);
        }
    }

    /// <summary>Whether the transaction has ended, so that later statements would run in autocommit mode.</summary>
    /// <remarks>The error code alone cannot tell, because that depends on triggers and server settings.</remarks>
    /// <param name="asksServer">Whether there is a reason to spend round trips.</param>
    internal async ValueTask<bool> HasEndedAsync(bool asksServer)
    {
        // PostgreSQL rejects every statement after an error. A lost connection has its own guard.
        if (!context.IsRelational() || context.Dialect().CheckTransaction is not null || !IsConnected)
            return false;
        if (context.Database.CurrentTransaction?.GetDbTransaction() is { Connection: null })
            return true;
        if (asksServer && context.Database.CurrentTransaction is null
            && context.Dialect().CountTransactions is { } count)
        {
            // In a TransactionScope, no object of the driver shows the end.
            using DbCommand query = context.Database.GetDbConnection().CreateCommand();
            query.CommandText = count;
            return Convert.ToInt32(await query.ExecuteScalarAsync().ConfigureAwait(false), provider: null) == 0;
        }

        if (!asksServer || !context.Dialect().LosesTransactions)
            return false;

        try
        {
            // Outside a transaction, a savepoint is gone at once.
            Savepoint probe =
                await Savepoint.CreateAsync(context, "catga_probe", CancellationToken.None).ConfigureAwait(false);
            await probe.ReleaseAsync().ConfigureAwait(false);
            return false;
        }
        catch (DbException)
        {
            return true;
        }
    }

    /// <summary>Throws an exception if the transaction has ended in a way that no interceptor has seen.</summary>
    internal abstract Task RequireOpenAsync(Type request);

    /// <summary>Commits without a cancellation token, because a cancellation would leave the outcome unknown.</summary>
    internal abstract Task CommitAsync();

    /// <summary>Rolls back whatever is not committed, and returns the connection.</summary>
    internal abstract ValueTask EndAsync(Exception? rollbackCause);

    private protected abstract Task OpenAsync(CancellationToken cancellationToken);

    private static bool Mentions(Exception failure, string[] texts) =>
        Array.Exists(texts, text => failure.Message.Contains(text, StringComparison.Ordinal));
}

/// <summary>A transaction that Catga begins and commits on the context of the handler.</summary>
internal sealed class OwnedBoundary(DbContext context, TransactionServices shared)
    : TransactionBoundary(context, shared.Current.Transaction)
{
    private static readonly TimeSpan RollbackTimeout = TimeSpan.FromSeconds(30);

    private SlotQueue? _slot;
    private IDbContextTransaction? _transaction;
    private Savepoint? _probe;

    internal Guid Id => _transaction!.TransactionId;

    internal override async Task RequireOpenAsync(Type request)
    {
        try
        {
            await (_probe?.ReleaseAsync() ?? Task.CompletedTask).ConfigureAwait(false);

            // If the transaction has ended, Npgsql throws for IsolationLevel, and other drivers have no connection.
            if (IsConnected && _transaction?.GetDbTransaction() is { } own)
            {
                _ = own.IsolationLevel;
                _ = own.Connection ?? throw new InvalidOperationException("The transaction has completed.");
            }
        }
        catch (Exception failure) when (failure is InvalidOperationException or DbException && IsConnected)
        {
            throw DescribeEnd(request, failure);
        }
    }

    internal override Task CommitAsync() => _transaction!.CommitAsync(CancellationToken.None);

    internal override async ValueTask EndAsync(Exception? rollbackCause)
    {
        try
        {
            if (_transaction?.DisposeAsync().AsTask() is { } rollback)
                await rollback.WaitAsync(RollbackTimeout, TimeProvider.System).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A task that the handler has left running still uses the connection. Closing it ends the transaction.
            _ = Task.Run(Context.Database.GetDbConnection().CloseAsync);
        }
        finally
        {
            _slot?.Release();
            await IdleTimeout.DisposeAsync().ConfigureAwait(false);
        }
    }

    private protected override async Task OpenAsync(CancellationToken cancellationToken)
    {
        // An outer handler with a transaction in another scope already holds a slot, and is waiting for this handler.
        if (Depth == 0)
            _slot = await shared.Slots.TakeAsync(Context, cancellationToken).ConfigureAwait(false);
        _transaction = await Context.Database.BeginTransactionAsync(shared.Options.IsolationLevel, cancellationToken)
            .ConfigureAwait(false);
        HasBegun = true;
        await shared.Database.TagAsync(Context, cancellationToken).ConfigureAwait(false);

        // A savepoint ends with its transaction. Nothing else reveals a deadlock in a Dapper call on MariaDB.
        if (Context.Dialect().LosesTransactions)
            _probe = await Savepoint.CreateAsync(Context, "catga_begin", cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>A savepoint in a transaction that the application has begun.</summary>
internal sealed class EnlistedBoundary(DbContext context, UnitOfWork? outer) : TransactionBoundary(context, outer)
{
    private Savepoint? _savepoint;

    // The savepoint would show the end of the transaction only after the save.
    internal override async Task RequireOpenAsync(Type request)
    {
        if (await HasEndedAsync(asksServer: true).ConfigureAwait(false))
            throw DescribeEnd(request, cause: null);
    }

    internal override async Task CommitAsync()
    {
        await _savepoint!.ReleaseAsync().ConfigureAwait(false);
        _savepoint = null;
    }

    internal override async ValueTask EndAsync(Exception? rollbackCause)
    {
        try
        {
            if (_savepoint is not null && IsConnected)
                await _savepoint.RollBackAsync().ConfigureAwait(false);
        }
        catch (Exception) when (rollbackCause is not null)
        {
            // The whole transaction of the caller is gone. Its execution strategy must see why.
            ExceptionDispatchInfo.Throw(rollbackCause);
        }
        finally
        {
            await IdleTimeout.DisposeAsync().ConfigureAwait(false);
            if (HasBegun)
                await Context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private protected override async Task OpenAsync(CancellationToken cancellationToken)
    {
        await Context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        HasBegun = true;
        _savepoint = await Savepoint.CreateAsync(Context, $"catga_{Depth}", cancellationToken).ConfigureAwait(false);
    }
}
