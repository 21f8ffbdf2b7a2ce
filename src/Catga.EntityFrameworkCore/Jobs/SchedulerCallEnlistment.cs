using System.Transactions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Decides which calls of the scheduler belong to a transaction that the application has begun.</summary>
internal sealed class SchedulerCallEnlistment(CallerTransactionTracker callers, LostChangesPolicy policy)
{
    internal ValueTask<T> RunAsync<T>(
        IServiceProvider scope,
        SchedulerCallKind kind,
        bool hasQueues,
        Func<ValueTask<T>> call,
        CancellationToken cancellationToken)
    {
        // Every connection enlists in a TransactionScope, so the option does not apply there.
        bool hasChoice = kind == SchedulerCallKind.Change && Transaction.Current is null;
        bool? chosen = hasChoice ? policy.Options.JobChangesJoinTransaction : null;

        // Existing applications may call the scheduler while their context is busy, for example with a reader.
        bool alwaysJoins = policy.Defaults.SchedulerJoinsTransactions;
        if (!(chosen ?? (alwaysJoins || (kind != SchedulerCallKind.Read && hasQueues))))
            return call();

        if (hasChoice && chosen is null && !alwaysJoins && callers.Find(scope) is { } context)
        {
            callers.CallAfterRollback(
                context, scope, () => ContextLog.UndoesJobChange(policy.Warnings, context.GetType().Name));
        }

        return callers.JoinAsync(scope, call, cancellationToken);
    }
}
