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

        lock (transaction.Actions)
            transaction.Actions.Add(action);
        return default;
    }
}

/// <summary>Runs the actions of successful commands, after the caller's transaction, if any, has committed.</summary>
internal sealed class AfterCommitActionRunner(LostChangesPolicy policy, CommandScope commands)
{
    private readonly ConditionalWeakTable<IDbContextTransaction, List<Func<Task>>> _waitingActions = [];

    internal Task RunOrPassOnAsync(DbContext? context, List<Func<Task>> actions)
    {
        if (actions.Count == 0)
            return Task.CompletedTask;

        if (context?.Database.CurrentTransaction is { } ofCaller)
            _waitingActions.GetOrAdd(ofCaller, []).AddRange(actions);
        else if (Transaction.Current is { } ambient)
            ambient.TransactionCompleted += (_, ended) => RunIfCommitted(ended, context, actions);
        else
            return RunAsync(context, actions);
        return Task.CompletedTask;
    }

    /// <summary>Runs the actions that waited for the caller's commit.</summary>
    internal Task RunWaitingAsync(DbContext? context) =>
        context?.Database.CurrentTransaction is { } ofCaller && _waitingActions.Remove(ofCaller, out var actions)
            ? Task.Run(() => RunAsync(context, actions))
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
