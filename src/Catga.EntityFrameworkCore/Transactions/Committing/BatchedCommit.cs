using System.Data;
using System.Data.Common;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Sends the messages and the reply of a handler in the round trip of its commit.</summary>
/// <remarks>
/// They then follow all the handler's changes, as message ordering requires, and Entity Framework need not track them.
/// If one is rejected, the server skips the rest of the batch, and so commits nothing. A run's completion is sent the
/// same way, so a frozen process never keeps the lock on that row.
/// </remarks>
internal sealed class BatchedCommit(UnitOfWork work, IReadOnlyList<TableRow> rows, IEnumerable<ReplyRow> begun)
{
    /// <summary>The last statement before the commit. Fails like <see cref="IBatchDialect.RequireOneRow"/>.</summary>
    internal Statement? Condition { get; set; }

    /// <summary>Reads the row that the condition returns; null if it does not matter.</summary>
    internal Action<DbDataReader>? ReadCondition { get; set; }

    /// <summary>Whether the condition found no row, so that the transaction was rolled back instead.</summary>
    internal bool HasConditionFailed { get; private set; }

    /// <summary>Throws an exception if the transaction is aborted, so that a commit would roll it back.</summary>
    internal static async Task RequireNoErrorAsync(UnitOfWork work, CancellationToken cancellationToken)
    {
        try
        {
            if (work.Context.Dialect().CheckTransaction is { } check)
                await work.Context.ExecuteQuietlyAsync(check, cancellationToken).ConfigureAwait(false);
        }
        catch (DbException refusal) when (work.Context.Dialect().Classify(refusal) == DatabaseError.TransactionEnded)
        {
            throw CaughtError(refusal);
        }
    }

    /// <summary>Inserts the rows and commits. The result tells Entity Framework whether that is done.</summary>
    internal async ValueTask<InterceptionResult> CommitAsync(
        DbTransaction transaction, CancellationToken cancellationToken)
    {
        DbContext context = work.Context;

        // This throws if the transaction has ended. The rows would then be stored without the changes of the handler.
        TableRow? outboxRowToCheck = FindRowToCheck(transaction.IsolationLevel);
        DbConnection connection = context.Database.GetDbConnection();
        using DbBatch batch = Statement.CreateBatch(context, ListStatements(outboxRowToCheck));
        try
        {
            await (ReadCondition is null && outboxRowToCheck is null
                ? batch.ExecuteNonQueryAsync(cancellationToken)
                : (Task)Statement.RunAsync(batch, ReadAsync, cancellationToken)).ConfigureAwait(false);
            return InterceptionResult.Suppress();
        }
        catch (DbException refusal) when (work.Context.Dialect().Classify(refusal) == DatabaseError.TransactionEnded)
        {
            throw CaughtError(refusal);
        }
        catch (DbException refusal) when (((IBatchDialect)context.Dialect()).HasMissedRow(refusal))
        {
            await transaction.RollbackAsync(cancellationToken).ConfigureAwait(false);
            HasConditionFailed = true;
            return InterceptionResult.Suppress();
        }
        catch (DbException refusal) when (rows.Count > 0
            && batch.BatchCommands[rows.Count - 1].RecordsAffected < 1
            && !CommitFailureClassifier.IsOpen(refusal, connection))
        {
            // Applications expect this type for a rejected row, and the provider's exception for a rejected commit.
            throw new DbUpdateException($"A message or a response cannot be saved: {refusal.Message}", refusal);
        }

        // The driver skips the statements that return no rows.
        async Task ReadAsync(DbDataReader result)
        {
            if (outboxRowToCheck is not null)
            {
                work.Messages.PredecessorCheck!.HasNoPredecessor =
                    await result.ReadAsync(cancellationToken).ConfigureAwait(false) && result.IsDBNull(0);
                await result.NextResultAsync(cancellationToken).ConfigureAwait(false);
            }

            if (ReadCondition is not null && await result.ReadAsync(cancellationToken).ConfigureAwait(false))
                ReadCondition(result);
        }
    }

    private static DbUpdateException CaughtError(DbException refusal) => new(
        "The handler succeeded after a PostgreSQL error aborted its transaction, so nothing is saved. To continue "
        + "after an error, create a savepoint before the statement, and roll back to it.",
        refusal);

    // A stricter isolation level would hide recent messages, and a session that the application sets up could too.
    private OutboxRow? FindRowToCheck(IsolationLevel level) =>
        work.Messages.PredecessorCheck is { } check && level == IsolationLevel.ReadCommitted
        && SessionSetupComparison.HasNoSetup(work.Context)
            ? rows.OfType<OutboxRow>().FirstOrDefault(row => row.MessageId == check.Message.Envelope.Id)
            : null;

    private List<Statement> ListStatements(TableRow? outboxRowToCheck)
    {
        var dialect = (IBatchDialect)work.Context.Dialect();
        List<Statement> statements = [];
        foreach (TableRow row in rows)
        {
            BatchTable table = BatchTable.Find(work.Context, row.GetType())!;
            statements.Add(
                table.Insert(row, row == outboxRowToCheck ? table.Create(dialect.ReturnPredecessor).Text : null));
        }

        foreach (ReplyRow reply in begun)
        {
            statements.Add(BatchTable.Find(work.Context, typeof(ReplyRow))!
                .Update([(nameof(ReplyRow.Response), reply.Response)], (nameof(ReplyRow.Id), reply.Id)));
        }

        if (Condition is { } condition)
            statements.Add(condition);
        if (statements.Count == 0 && work.Context.Dialect().CheckTransaction is { } check)
            statements.Add(new(check));
        statements.Add(new(dialect.Commit));
        return statements;
    }
}
