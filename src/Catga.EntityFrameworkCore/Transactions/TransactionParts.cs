using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The services that every transaction needs. All scopes share them.</summary>
internal sealed class TransactionParts(
    CurrentTransaction current,
    CommandScope commands,
    ApplicationDatabase database,
    ReplyStatements replies,
    ContextRules contexts,
    ServedDatabase served,
    CallerTransactions callers,
    HandlerReach reach,
    DatabaseDefaults defaults,
    IOptions<EntityFrameworkOptions> options,
    ITransactionFence? fence = null) : IRecordsAnswers
{
    internal CurrentTransaction Current => current;

    internal CommandScope Commands => commands;

    internal ApplicationDatabase Database => database;

    internal ReplyStatements Replies => replies;

    internal ContextRules Contexts => contexts;

    internal ServedDatabase Served => served;

    internal CallerTransactions Callers => callers;

    internal HandlerReach Reach => reach;

    internal DatabaseDefaults Defaults => defaults;

    internal TransactionSlots Slots { get; } = new();

    internal EntityFrameworkOptions Options => options.Value;

    /// <summary>Whether the database still accepts the changes of this node, just before the commit.</summary>
    internal ValueTask<bool> CanCommitAsync(DbContext context, IdleLimit limit) =>
        fence?.IsOpenAsync(context, limit, CancellationToken.None) ?? new(true);
}
