using Catga.Startup;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Catga saves no entity for an <c>IRequest</c> that answers an HTTP GET.</summary>
/// <remarks>An <c>ICommand</c>, or a handler with <c>[Transactional]</c>, has asked for the save.</remarks>
internal sealed class GetRequestGuard(UnitOfWork work) : TransactionGuard
{
    internal override void OnReturned()
    {
        if (work.Shared.Commands.Context.ReadingRequest != work.Command || !work.Contexts.HaveChanges)
            return;

        throw new InvalidOperationException(WarningFilter.Format(
            WarningCode.TransactionalGet,
            $"The handler of {work.Command.Name} has changed an entity during a GET request, so nothing was saved. If "
            + "the change is only for display, make the request an IQuery<T>. To save it, make the request an "
            + "ICommand<T>."));
    }
}
