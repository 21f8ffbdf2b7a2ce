using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A command may not change a context that cannot join its transaction.</summary>
/// <remarks>
/// Catga could neither save nor roll back such changes. A context that differs only in how it sets up its connections
/// may be saved by the handler itself.
/// </remarks>
internal sealed class OutsideContextGuard(UnitOfWork work) : TransactionGuard
{
    internal const string SharingRemedy = "If both use one database, give them the same connection string, and set the "
        + "schema with HasDefaultSchema instead of Search Path. Otherwise, mark the handlers that change it with "
        + "[NotTransactional], and let them call SaveChangesAsync.";

    private readonly List<DbContext> _outside = [];

    /// <summary>Starts to monitor a context that the command uses, and returns the action that stops it.</summary>
    internal Action Watch(DbContext context)
    {
        _outside.Add(context);
        context.SavingChanges += CheckSave;
        return () => context.SavingChanges -= CheckSave;
    }

    internal override void OnCommitting(CommitContent content)
    {
        if (_outside.Find(ScopeContexts.HasChanges) is { } left)
            throw CreateRefusal(left);
    }

    private void CheckSave(object? sender, SavingChangesEventArgs saving)
    {
        var context = (DbContext)sender!;
        if (!context.ChangeTracker.HasChanges() || work.Contexts.IsJoinedByHand(context))
            return;
        if (!IsOutsideForItsSetup(context))
            throw CreateRefusal(context);

        ContextLog.SavesOutside(work.Shared.Warnings, work.Command.Name, context.GetType().Name);
    }

    private bool IsOutsideForItsSetup(DbContext context) => BorrowedConnection.CanBorrow(context, work.Context);

    private InvalidOperationException CreateRefusal(DbContext context) => new(
        $"The {work.Command.Name} handler changed {context.GetType().Name}, which is not part of the transaction of "
        + $"{work.Context.GetType().Name}, so nothing is saved. " + FindRemedy(context));

    private string FindRemedy(DbContext context) => IsOutsideForItsSetup(context)
        ? "It configures its connections differently, so the handler must save it itself. If that configuration does "
            + "not restrict privileges, set Catga:Database:SharesDespiteInterceptors to true."
        : SharingRemedy;
}
