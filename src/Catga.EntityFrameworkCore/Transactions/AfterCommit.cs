using System.Runtime.CompilerServices;
using System.Transactions;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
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
internal sealed class AfterCommitActionRunner(LostChangesPolicy policy, CommandScope commands)
{
    private readonly ConditionalWeakTable<IDbContextTransaction, WaitingActions> _waitingActions = [];

    internal Task RunOrPassOnAsync(DbContext? context, List<Func<Task>> actions)
    {
        if (actions.Count == 0)
            return Task.CompletedTask;

        if (context?.Database.CurrentTransaction is { } ofCaller)
            _waitingActions.GetOrCreateValue(ofCaller).Actions.AddRange(actions);
        else if (Transaction.Current is { } ambient)
            ambient.TransactionCompleted += (_, ended) => RunIfCommitted(ended, context, actions);
        else
            return RunAsync(context, actions);
        return Task.CompletedTask;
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

/// <summary>The actions that wait for a transaction of the caller.</summary>
/// <remarks>An interceptor is not told the name of a savepoint, so each rollback counts as one to the newest.</remarks>
internal sealed class WaitingActions
{
    private readonly Stack<int> _countsAtSavepoints = [];

    internal List<Func<Task>> Actions { get; } = [];

    internal void CreateSavepoint() => _countsAtSavepoints.Push(Actions.Count);

    internal void ReleaseSavepoint() => _countsAtSavepoints.TryPop(out _);

    // A savepoint that is not recorded is older than all actions.
    internal void RollBack()
    {
        int kept = _countsAtSavepoints.FirstOrDefault();
        Actions.RemoveRange(kept, Actions.Count - kept);
    }
}
