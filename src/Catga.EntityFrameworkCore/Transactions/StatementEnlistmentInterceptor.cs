using System.Data.Common;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Keeps the statements of a handler inside its transaction, and records where it has changed rows.</summary>
internal sealed class StatementEnlistmentInterceptor(
    CurrentTransaction current, ApplicationDatabase database, LostChangesPolicy policy, CommitFenceInterceptor fences)
    : DbCommandInterceptor, ISaveChangesInterceptor
{
    // This blocks only if a handler uses a context that its constructors do not show.
    public override InterceptionResult<DbCommand> CommandCreating(
        CommandCorrelatedEventData eventData, InterceptionResult<DbCommand> result)
    {
        RequireAsync(eventData, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public override DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        NonBlockingBulkChanges.AddHint(result, eventData);
        return result;
    }

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        RequireAsync(eventData, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        await RequireAsync(eventData, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        // The provider for SQL Server tells no interceptor that the savepoint of a save has ended.
        if (result > 0 && Find(eventData) is { Messages.Savepoints: > 0 } work
            && eventData.Context is { } context && context.Dialect() is SqlServerDialect
            && context.Database is { AutoSavepointsEnabled: true, CurrentTransaction.SupportsSavepoints: true })
        {
            work.Messages.Savepoints--;
        }

        return RecordRows(eventData, result);
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public override InterceptionResult<int> NonQueryExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result)
    {
        fences.CheckStatementAsync(command, eventData).GetAwaiter().GetResult();
        return result;
    }

    public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<int> result,
        CancellationToken cancellationToken = default)
    {
        await fences.CheckStatementAsync(command, eventData).ConfigureAwait(false);
        return result;
    }

    public override int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
    {
        fences.EndStatementAsync(command, hasSucceeded: true).GetAwaiter().GetResult();
        return RecordRows(eventData, result);
    }

    public override async ValueTask<int> NonQueryExecutedAsync(
        DbCommand command,
        CommandExecutedEventData eventData,
        int result,
        CancellationToken cancellationToken = default)
    {
        await fences.EndStatementAsync(command, hasSucceeded: true).ConfigureAwait(false);
        return RecordRows(eventData, result);
    }

    public override void CommandCanceled(DbCommand command, CommandEndEventData eventData) =>
        fences.EndStatementAsync(command, hasSucceeded: false).GetAwaiter().GetResult();

    public override Task CommandCanceledAsync(
        DbCommand command, CommandEndEventData eventData, CancellationToken cancellationToken = default) =>
        fences.EndStatementAsync(command, hasSucceeded: false);

    // A query can change rows too, with RETURNING.
    public override InterceptionResult DataReaderDisposing(
        DbCommand command, DataReaderDisposingEventData eventData, InterceptionResult result)
    {
        if (Find(eventData) is not null)
            RecordRows(eventData, eventData.RecordsAffected);
        return result;
    }

    public override void CommandFailed(DbCommand command, CommandErrorEventData eventData) =>
        CommandFailedAsync(command, eventData).GetAwaiter().GetResult();

    public override async Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        await fences.EndStatementAsync(command, hasSucceeded: false).ConfigureAwait(false);
        if (Find(eventData) is not { } work)
            return;

        work.RecordError(eventData.Exception);
        if (eventData.Exception is NotSupportedException or InvalidCastException
            && work.Contexts.HasJoined(eventData.Context))
        {
            ContextLog.LacksMapping(policy.Warnings, eventData.Context!.GetType().Name, work.Context.GetType().Name);
        }
    }

    public void SaveChangesFailed(DbContextErrorEventData eventData) =>
        Find(eventData)?.RecordError(eventData.Exception);

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    private UnitOfWork? Find(DbContextEventData source) =>
        current.Transaction is { } work && work.Contains(source.Context) ? work : null;

    private Task RequireAsync(DbContextEventData source, CancellationToken cancellationToken)
    {
        current.Transaction?.Contexts.Use(source.Context);
        return Find(source)?.RequireAsync(cancellationToken) ?? Task.CompletedTask;
    }

    private int RecordRows(DbContextEventData source, int rows)
    {
        if (rows <= 0 || current.Transaction is not { State: not UnitOfWorkState.Committing } work
            || source.Context is not { } context)
        {
            return rows;
        }

        if (!work.Contains(context) && !work.Contexts.IsJoinedByHand(context) && !database.IsRunningOwnWork)
        {
            work.RecordWriteOutside(context.GetType());
            ContextLog.SavesOutside(policy.Warnings, work.Request.Name, context.GetType().Name);
        }

        return rows;
    }
}
