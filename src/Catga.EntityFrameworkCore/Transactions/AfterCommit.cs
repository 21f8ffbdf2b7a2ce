using System.Runtime.CompilerServices;
using System.Transactions;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Gives an action to the transaction that runs in a scope.</summary>
internal sealed class AfterCommit(TransactionServices parts, IServiceProvider scope) : IAfterCommit
{
    public ValueTask RunAsync(Func<Task> action)
    {
        ArgumentNullException.ThrowIfNull(action);
        if (parts.Current.Transaction is not { } transaction)
            return new(parts.Actions.RunOrPassOnAsync(parts.Callers.Find(scope), [action]));

        lock (transaction.Actions)
            transaction.Actions.Add(action);
        return default;
    }
}

/// <summary>Runs the actions of commands that have succeeded, once a transaction of the caller has too.</summary>
internal sealed class CommitActions(ContextRules rules, CommandScope commands)
{
    private readonly ConditionalWeakTable<IDbContextTransaction, List<Func<Task>>> _waiting = [];

    internal Task RunOrPassOnAsync(DbContext? context, List<Func<Task>> actions)
    {
        if (actions.Count == 0)
            return Task.CompletedTask;

        if (context?.Database.CurrentTransaction is { } ofCaller)
            _waiting.GetOrAdd(ofCaller, []).AddRange(actions);
        else if (Transaction.Current is { } ambient)
            ambient.TransactionCompleted += (_, ended) => RunIfCommitted(ended, context, actions);
        else
            return RunAsync(context, actions);
        return Task.CompletedTask;
    }

    /// <summary>Follows the commit of a caller.</summary>
    internal Task RunWaitingAsync(DbContext? context) =>
        context?.Database.CurrentTransaction is { } ofCaller && _waiting.Remove(ofCaller, out var actions)
            ? Task.Run(() => RunAsync(context, actions))
            : Task.CompletedTask;

    // A TransactionScope ends synchronously, and the actions must not find its transaction.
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
        bool hadChanges = context is null || UnsavedChanges.HasChanges(context);
        foreach (Func<Task> action in actions)
        {
            try
            {
                await action().ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                // A sender that got an exception would repeat a command that is committed.
                rules.ReportFailedAction(failure);
            }
        }

        if (!hadChanges && UnsavedChanges.HasChanges(context!))
            ContextLog.ActionLeftChanges(rules.Warnings, context!.GetType().Name);
    }
}
