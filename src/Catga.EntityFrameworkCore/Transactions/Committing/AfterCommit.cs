using System.Runtime.CompilerServices;
using System.Transactions;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Registers an after-commit action with the current transaction of a scope.</summary>
internal sealed class AfterCommit(TransactionServices shared, IServiceProvider scope) : IAfterCommit
{
    public ValueTask RunAsync(Func<Task> action)
    {
        ArgumentNullException.ThrowIfNull(action);
        if (shared.Current.Transaction is not { } transaction)
            return new(shared.Actions.RunOrPassOnAsync(shared.Callers.Find(scope), [action]));

        // A rollback to a savepoint discards the action as it does a message.
        var id = Guid.NewGuid();
        transaction.Messages.RecordEnqueued(id);
        lock (transaction.Actions)
            transaction.Actions.Add(() => transaction.Messages.IsDiscarded(id) ? Task.CompletedTask : action());
        return default;
    }
}

/// <summary>Runs the actions of successful commands, after the caller's transaction, if any, has committed.</summary>
internal sealed class AfterCommitActionRunner(LostChangesPolicy policy, CommandScope commands, ReplyStatements replies)
{
    private readonly ConditionalWeakTable<IDbContextTransaction, WaitingActions> _waitingActions = [];

    internal Task RunOrPassOnAsync(DbContext? context, List<Func<Task>> actions)
    {
        if (actions.Count == 0)
            return Task.CompletedTask;

        if (context?.Database.CurrentTransaction is { } ofCaller)
            return _waitingActions.GetOrCreateValue(ofCaller).AddAsync(context, actions, replies);
        if (Transaction.Current is not { } ambient)
            return RunAsync(context, actions);

        ambient.TransactionCompleted += (_, ended) => RunIfCommitted(ended, context, actions);
        return Task.CompletedTask;
    }

    /// <summary>Counts a savepoint, which can precede the first action of its transaction.</summary>
    internal void RecordSavepoint(DbContext? context)
    {
        if (context?.Database.CurrentTransaction is { } ofCaller)
            _waitingActions.GetOrCreateValue(ofCaller).Savepoints++;
    }

    /// <summary>Returns the actions that wait for the current transaction; null if there are none.</summary>
    internal WaitingActions? FindWaiting(DbContext? context) =>
        context?.Database.CurrentTransaction is { } ofCaller && _waitingActions.TryGetValue(ofCaller, out var waiting)
            ? waiting
            : null;

    /// <summary>Runs the actions that waited for the caller's commit.</summary>
    internal Task RunWaitingAsync(DbContext? context) =>
        context?.Database.CurrentTransaction is { } ofCaller && _waitingActions.Remove(ofCaller, out var waiting)
            ? Task.Run(() => RunAsync(context, waiting.Actions))
            : Task.CompletedTask;

    // A TransactionScope ends synchronously, and the actions must not see its ambient transaction.
    private void RunIfCommitted(TransactionEventArgs ended, DbContext? context, List<Func<Task>> actions)
    {
        if (ended.Transaction?.TransactionInformation.Status != TransactionStatus.Committed)
            return;

        using TransactionScope outside = new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        Task.Run(() => RunAsync(context, actions)).GetAwaiter().GetResult();
    }

    private async Task RunAsync(DbContext? context, List<Func<Task>> actions)
    {
        if (actions.Count == 0)
            return;

        commands.Context = commands.Context with { IsAfterCommit = true };
        bool hadChanges = context is null || ContextInspection.HasChanges(context);
        foreach (Func<Task> action in actions)
        {
            try
            {
                await action().ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                // The error is only logged, because a sender that got an exception would retry a committed command.
                policy.ReportFailedAction(failure);
            }
        }

        if (!hadChanges && ContextInspection.HasChanges(context!))
            ContextLog.ActionLeftChanges(policy.Warnings, context!.GetType().Name);
    }
}
