using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;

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
    HandlerReach Reach,
    DatabaseDefaults Defaults,
    ITransactionFence? Fence = null) : IRecordsAnswers
{
    internal TransactionSlots Slots { get; } = new();

    internal EntityFrameworkOptions Options => Contexts.Options;
}
