using System.Data;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Stores the success of a run in the transaction of its handler.</summary>
internal static class TransactionalRunCompletion
{
    /// <inheritdoc cref="IQueueStore.TryEndAsync"/>
    internal static async ValueTask<bool> TryEndAsync(
        UnitOfWork transaction, JobRun ended, NextRunClaimRequest? nextClaim)
    {
        ((string, object?)[] values, (string, object?)[] where) = Describe(ended);
        if (transaction.Batch is not { } batch)
        {
            return await new TableStatements(transaction.Context, typeof(WorkRow)).Update(values, where)
                .RunAsync(CancellationToken.None).ConfigureAwait(false) == 1;
        }

        var dialect = (IBatchDialect)transaction.Context.Dialect();
        BatchTable table = BatchTable.Find(transaction.Context, typeof(WorkRow))!;
        if (nextClaim is null || !CanHandOver(transaction))
        {
            Statement update = table.Update(values, where);
            batch.Condition = update with { Text = dialect.RequireOneRow(update.Text) };
            return true;
        }

        (string Column, object? Value)[] others = Array.FindAll(values, each => each.Item1 != nameof(WorkRow.Stage));
        batch.Condition = table.Create(
            dialect.HandOver(
                BatchTable.Find(transaction.Context, typeof(WorkMarkRow))!.Create(dialect.FindPause).Text,
                [.. others.Select(each => each.Column)]),
            [
                .. where,
                (null, ended.Queue),
                (null, ended.Key),
                (null, nextClaim.Messages),
                (null, (int)(ended with { HoldsKey = false }).Stage),
                (null, CoordinationRecord.PauseOf(ended.Queue!)),
                (null, ended.Node),
                (nameof(WorkRow.BeganAt), ended.EndedAt!.Value.UtcDateTime),
                .. others,
            ]);
        batch.ReadCondition = row => nextClaim.Successor = row.IsDBNull(0) ? null : WorkRow.Read(table, row).ToRun();
        return true;
    }

    // At a higher isolation level, a change to the next run would fail the commit. The next run also must not wait for
    // the actions that follow the commit.
    private static bool CanHandOver(UnitOfWork transaction) => transaction.Actions.Count == 0
        && transaction.Context.Database.CurrentTransaction?.GetDbTransaction().IsolationLevel
            is IsolationLevel.ReadCommitted;

    private static CompletionUpdate Describe(JobRun ended) => new(
        [
            (nameof(WorkRow.State), (int)ended.State),
            (nameof(WorkRow.Stage), (int)ended.Stage),
            (nameof(WorkRow.StartAt), ended.StartAt.UtcDateTime),
            (nameof(WorkRow.EndedAt), ended.EndedAt?.UtcDateTime),
            (nameof(WorkRow.Version), ended.Version + 1),
            (nameof(WorkRow.Error), null),
            .. ended.Starts > 1 || ended.Failures > 0 ? [(nameof(WorkRow.StackTrace), null)] : ((string, object?)[])[],
            .. ended.Result is not null
                ? [(nameof(WorkRow.Headers), WorkRow.WriteHeaders(ended)), (nameof(WorkRow.HasOwnId), ended.HasOwnId)]
                : ((string, object?)[])[],
        ],
        [
            (nameof(WorkRow.Id), ended.Id),
            (nameof(WorkRow.Version), ended.Version),
            (nameof(WorkRow.Worker), ended.Worker),
        ]);

    private sealed record CompletionUpdate((string, object?)[] Values, (string, object?)[] Where);
}
