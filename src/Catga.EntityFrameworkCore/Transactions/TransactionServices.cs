using Catga.Background;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.Startup;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The services that every transaction needs. All scopes share them.</summary>
internal sealed record TransactionServices(
    CurrentTransaction Current,
    CommandScope Commands,
    ApplicationDatabase Database,
    ReplyStatements Replies,
    LostChangesPolicy LostChanges,
    PrimaryDatabaseCheck Primary,
    CallerTransactionTracker Callers,
    AfterCommitActionRunner Actions,
    HandlerDatabaseAccessInspector Inspector,
    RouteCatalog Catalog,
    KeyedTaskCommitFence KeyFence,
    CommitFenceInterceptor Commits,
    LeaderFence LeaderFence,
    RuntimeWarnings? RuntimeWarnings = null) : IRecordsReplies
{
    internal TransactionLimiter Slots { get; } = new();

    internal EntityFrameworkOptions Options => LostChanges.Options;

    internal LogOnceLogger Warnings => LostChanges.Warnings;

    /// <summary>Protects the work that follows a handler's success from the handler's cancellation.</summary>
    internal CommitGracePeriod StartGracePeriod(CancellationToken cancellationToken) =>
        new(wasCancelled: false, Commands.Leadership?.Lost, cancellationToken);
}
