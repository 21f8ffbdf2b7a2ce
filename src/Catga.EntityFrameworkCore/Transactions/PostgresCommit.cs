using System.Data;
using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Sends the messages and the reply of a handler to PostgreSQL in the round trip of its commit.</summary>
/// <remarks>
/// They then follow all changes of the handler, as the order of messages demands, and Entity Framework need not track
/// them. If one of them is refused, the server skips the rest of the batch, and so commits nothing. The end of
/// a run goes the same way, so a process that freezes never keeps the lock on that row.
/// </remarks>
internal static class PostgresCommit
{
    // After an error, PostgreSQL refuses every statement but COMMIT, which undoes the transaction and reports success.
    private const string AnyStatement = "SELECT 1";
    private const string InFailedTransaction = "25P02";

    // Plain SQL has no statement that raises an error, so this text is converted to a number.
    private const string Refusal = "Catga: the run was stopped or has moved. Rows: ";

    /// <summary>Whether the commit of a context can insert rows.</summary>
    internal static bool IsPossible(DbContext context) =>
        context.UsesPostgres()
        && context.Database.GetDbConnection() is { State: ConnectionState.Open, CanCreateBatch: true }
        && !HasOtherInterceptors(context.GetService<IInterceptors>())
        && PostgresInsert.Find(context, typeof(OutboxRow)) is not null
        && PostgresInsert.Find(context, typeof(ReplyRow)) is not null;

    /// <summary>Throws an exception if a commit would undo the transaction.</summary>
    internal static async Task RequireNoErrorAsync(HandlerTransaction own, CancellationToken cancellationToken)
    {
        try
        {
            await own.Context.ExecuteQuietlyAsync(AnyStatement, cancellationToken).ConfigureAwait(false);
        }
        catch (DbException refusal) when (refusal.SqlState == InFailedTransaction)
        {
            if (!own.ToleratesRollback())
                throw CaughtError(refusal);
        }
    }

    /// <summary>Inserts the rows and commits. The result tells Entity Framework whether that is done.</summary>
    internal static async ValueTask<InterceptionResult> CommitAsync(
        HandlerTransaction own,
        IReadOnlyList<TableRow> rows,
        DbTransaction transaction,
        CancellationToken cancellationToken)
    {
        DbContext context = own.Context;

        // This throws if the transaction has ended. The rows would then be stored without the changes of the handler.
        _ = transaction.IsolationLevel;
        DbConnection connection = context.Database.GetDbConnection();
        using DbCommand? condition = own.ConditionOfCommit;
        using DbBatch batch = CreateBatch(context, connection, rows, condition);
        try
        {
            await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            return InterceptionResult.Suppress();
        }
        catch (DbException refusal) when (refusal.SqlState == InFailedTransaction)
        {
            return rows.Count == 0 && condition is null && own.ToleratesRollback()
                ? default
                : throw CaughtError(refusal);
        }
        catch (DbException refusal) when (refusal.Message.Contains(Refusal, StringComparison.Ordinal))
        {
            await transaction.RollbackAsync(cancellationToken).ConfigureAwait(false);
            own.IsCommitRefused = true;
            return InterceptionResult.Suppress();
        }
        catch (DbException refusal) when (rows.Count > 0
            && batch.BatchCommands[rows.Count - 1].RecordsAffected < 1 && !CommitFailure.IsOpen(refusal, connection))
        {
            // Applications expect this type for a refused row, and that of the provider for a refused commit.
            throw new DbUpdateException($"A message or a reply cannot be saved: {refusal.Message}", refusal);
        }
    }

    private static DbUpdateException CaughtError(DbException refusal) => new(
        "The handler has returned a success after an error of PostgreSQL, which has ended its transaction, so nothing "
        + "is saved. To go on after an error, create a savepoint before the statement, and return to it.",
        refusal);

    // Interceptors of the application can change statements, or expect that nothing is committed before their turn.
    private static bool HasOtherInterceptors(IInterceptors interceptors) =>
        interceptors.Aggregate<IDbTransactionInterceptor>() is not TransactionGuard
        || interceptors.Aggregate<IDbCommandInterceptor>() is not StatementGuard;

    private static DbBatch CreateBatch(
        DbContext context, DbConnection connection, IReadOnlyList<TableRow> rows, DbCommand? condition)
    {
        using DbCommand parameters = connection.CreateCommand();
        DbBatch batch = connection.CreateBatch();
        batch.Timeout = context.Database.GetCommandTimeout() ?? parameters.CommandTimeout;
        foreach (TableRow row in rows)
            PostgresInsert.Find(context, row.GetType())!.AddTo(batch, row, parameters);
        if (condition is not null)
        {
            DbParameter[] values = [.. condition.Parameters.Cast<DbParameter>()];
            condition.Parameters.Clear();
            string checking = $"WITH changed AS ({condition.CommandText} RETURNING 1) "
                + $"SELECT ('{Refusal}' || COUNT(*))::int FROM changed HAVING COUNT(*) <> 1";
            Add(batch, checking).Parameters.AddRange(values);
        }

        if (batch.BatchCommands.Count == 0)
            Add(batch, AnyStatement);
        Add(batch, "COMMIT");
        return batch;
    }

    private static DbBatchCommand Add(DbBatch batch, string statement)
    {
        DbBatchCommand command = batch.CreateBatchCommand();
        command.CommandText = statement;
        batch.BatchCommands.Add(command);
        return command;
    }
}
