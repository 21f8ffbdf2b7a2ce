namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A command fails if it has resolved a concurrency conflict in an entry that a rollback removed.</summary>
/// <remarks>
/// Saving that entry writes nothing, so the command would succeed without its change. The scope records the conflicts,
/// because they outlive a transaction.
/// </remarks>
internal sealed class ResolvedConflictGuard(UnitOfWork work) : TransactionGuard
{
    private readonly int _earlierConflicts = work.Scope.ConflictCount;

    internal override void OnCommitting(CommitContent content) =>
        work.Scope.Conflicts?.RequireNoneResolved(_earlierConflicts);
}
