using Catga.Startup;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A transaction commits only if all handlers of its domain events have succeeded.</summary>
/// <remarks>The entities have given up their events by then, so a later save would not publish them again.</remarks>
internal sealed class DomainEventGuard(UnitOfWork work) : TransactionGuard
{
    /// <summary>The last exception from a domain event handler.</summary>
    internal Exception? Failure { get; set; }

    internal override Action PrepareUndo()
    {
        Exception? before = Failure;
        return () => Failure = before;
    }

    internal override void OnCommitting(CommitContent content)
    {
        if (Failure is null)
            return;

        throw new InvalidOperationException(
            WarningFilter.Format(
                WarningCode.DomainEventFailureIgnored,
                $"The handler of {work.Command.Name} or one of its behaviors has caught the exception of a domain "
                + "event handler, so the event would be half handled. Nothing was saved. Let the exception propagate, "
                + "or catch it in the event handler."),
            Failure);
    }
}
