using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.Outbox;
using Catga.Startup;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The services that every transaction needs. All scopes share them.</summary>
internal sealed record TransactionServices(
    CurrentTransaction Current,
    CommandScope Commands,
    ApplicationDatabase Database,
    ReplyStatements Replies,
    LostChangesPolicy Contexts,
    PrimaryDatabaseCheck Served,
    CallerTransactionTracker Callers,
    AfterCommitActionRunner Actions,
    HandlerDatabaseAccessInspector Reach,
    SuccessAfterCancellationPolicy Cancellations,
    KeyedTaskCommitFence Keys,
    CommitFenceInterceptor Commits,
    DatabaseDefaults Defaults,
    ITransactionFence? Fence = null,
    RuntimeWarnings? RuntimeWarnings = null,
    FailedAttemptUndoPolicy? Undo = null) : IRecordsReplies
{
    internal TransactionLimiter Slots { get; } = new();

    internal EntityFrameworkOptions Options => Contexts.Options;

    internal LogOnceLogger Warnings => Contexts.Warnings;

    /// <summary>Protects the work that follows a handler's success from the handler's cancellation.</summary>
    internal CommitGracePeriod Finish(bool wasCancelled, CancellationToken cancellationToken) =>
        new(wasCancelled, Commands.Leadership?.Lost, cancellationToken);
}
