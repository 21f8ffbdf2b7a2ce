namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The life of a <see cref="UnitOfWork"/>. ARCHITECTURE.md has a diagram.</summary>
internal enum UnitOfWorkState
{
    /// <summary>The handler has not needed a connection yet.</summary>
    NotStarted,

    /// <summary>Statements run in the transaction.</summary>
    Active,

    /// <summary>Catga commits. A commit in any other state comes from the application, and is refused.</summary>
    Committing,

    /// <summary>The transaction can only roll back. Each further statement throws the cause.</summary>
    Doomed,

    /// <summary>The transaction is over, although tasks that the handler has started can still run.</summary>
    Ended,
}
