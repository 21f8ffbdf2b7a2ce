namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A nested command that fails where no savepoint can undo it also fails its sender.</summary>
internal sealed class FailedNestedCommandGuard(UnitOfWork work) : TransactionGuard
{
    private Type? _failed;

    internal void Record(Type nested) => _failed ??= nested;

    internal override Action? PrepareUndo() => _failed is null ? () => _failed = null : null;

    internal override void OnReturned()
    {
        if (_failed is null)
            return;

        throw new InvalidOperationException(
            $"The changes of {work.Command.Name} cannot be saved, because {_failed.Name} has failed in the "
            + $"same transaction. Return the error of {_failed.Name}, or send it in a new service scope.");
    }
}
