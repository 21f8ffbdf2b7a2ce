using Catga.Cluster;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The transaction of the running handler. The value flows with the asynchronous call.</summary>
internal sealed class CurrentTransaction(CommandScope commands)
{
    /// <summary>The transaction; null when there is none.</summary>
    /// <remarks>Work that the handler started and did not await can still run when the transaction has ended.</remarks>
    internal UnitOfWork? Transaction =>
        commands.Context.Transaction is UnitOfWork { State: not UnitOfWorkState.Ended } work ? work : null;

    /// <summary>Makes a transaction the current one until the caller's async method returns.</summary>
    internal void Enter(UnitOfWork running) => commands.Context = commands.Context with { Transaction = running };

    /// <summary>Lets the caller work outside the transaction until its async method returns.</summary>
    internal void Leave() => commands.Context = commands.Context with { Transaction = null };
}
