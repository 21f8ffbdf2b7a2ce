using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.Starting;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The services that every transaction needs. All scopes share them.</summary>
internal sealed record TransactionParts(
    CurrentTransaction Current,
    CommandScope Commands,
    ApplicationDatabase Database,
    ReplyStatements Replies,
    ContextRules Contexts,
    ServedDatabase Served,
    CallerTransactions Callers,
    CommitActions Actions,
    HandlerReach Reach,
    KeyFences Keys,
    DatabaseDefaults Defaults,
    ITransactionFence? Fence = null,
    Pitfalls? Pitfalls = null) : IRecordsAnswers
{
    internal TransactionSlots Slots { get; } = new();

    internal EntityFrameworkOptions Options => Contexts.Options;

    /// <summary>Protects what follows the success of a handler from its cancellation.</summary>
    internal FinishedWork Finish(bool isBrokenOff, CancellationToken cancellationToken) =>
        new(isBrokenOff, Commands.Leadership?.Lost, cancellationToken);
}
