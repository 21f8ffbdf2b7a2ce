using System.Collections.Concurrent;
using System.Reflection;
using System.Transactions;
using Catga.EntityFrameworkCore.Tables;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reports the changes that a commit would lose, and decides which contexts share a transaction.</summary>
internal sealed class LostChangesPolicy(
    IOptions<EntityFrameworkOptions> options,
    ILogger<LostChangesPolicy> logger,
    HandlerDatabaseAccessInspector inspector,
    RuntimeWarnings? runtimeWarnings = null)
{
    private readonly WarningDeduplicator _warnings = new();

    /// <summary>Receives the warnings that are logged only once. They never change an outcome.</summary>
    internal LogOnceLogger Warnings { get; } = new(logger);

    /// <summary>The members of each type that can hold the key of an entity.</summary>
    internal ConcurrentDictionary<Type, PropertyInfo[]> IdMembers { get; } = [];

    internal EntityFrameworkOptions Options => options.Value;

    /// <summary>Describes a save that would miss a change to an entity that a rollback has detached.</summary>
    internal static InvalidOperationException DescribeDetached(Type request, Type entity) => new(WarningFilter.Format(
        WarningCode.DetachedEntityChanged,
        $"A change to a {entity.Name} was not saved, because {request.Name} has detached its entry, after a rollback "
        + "or because its JSON column was outdated. If a service keeps the entity, load it before you send the "
        + "command, or query it again. Resolve a conflict in the handler, or send the command again."));

    internal static InvalidOperationException DescribeSchedulerNotEnlisted() => new(WarningFilter.Format(
        WarningCode.SchedulerNotEnlisted,
        "IJobScheduler is called in a TransactionScope, but the connection string turns off enlistment, so a rollback "
        + "would not undo the call. Remove Enlist=false, begin the transaction on the context, or make the call in a "
        + "scope with TransactionScopeOption.Suppress."));

    internal KeyCopies KeyCopies { get; } = new(inspector);

    internal void ReportChangesAfterLastSave(Type request, string changes) => runtimeWarnings?.Warn(
        WarningCode.ChangesAfterLastSave,
        $"Repeated saves of {TypeNames.Of(request)} keep leaving changes, so the commit would miss the last ones: "
        + $"{changes}. Nothing was saved. Make these changes before the save, as in SavingChangesAsync, "
        + "or call SaveChangesAsync in the code that makes them.");

    internal void ReportRewrite(Type request, string[] properties) => runtimeWarnings?.Warn(
        WarningCode.ChangesAfterLastSave,
        $"The save of {TypeNames.Of(request)} has written an entity and then changed it, so Catga would save these "
        + $"properties again: {StartupReport.List(properties.Order(StringComparer.Ordinal))}. If the new values must "
        + "not be stored, such as decrypted text, use a value converter, or set Catga:Database:SavesFollowUpChanges to "
        + "false. Otherwise, call SaveChangesAsync in the code that sets them.");

    internal void LogInnerBehaviors(string behaviors) => ContextLog.RunInside(logger, behaviors);

    internal void ReportFailedAction(Exception failure) => ContextLog.ActionFailed(logger, failure);

    internal void ReportUncountedLogin(Exception failure, Type request) =>
        ContextLog.LoginNotCounted(logger, failure, request.Name);

    /// <summary>Explains errors in the caller's TransactionScope. Some occur only when that scope ends.</summary>
    internal void WatchScope(Type request) => Transaction.Current?.TransactionCompleted += (_, ended) =>
    {
        if (ended.Transaction?.TransactionInformation.Status == TransactionStatus.Aborted)
            ContextLog.ScopeAborted(Warnings, request.Name);
    };

    /// <summary>Warns if the lookup of an ID also locks the neighboring IDs.</summary>
    internal void CheckIsolation(DbContext context, string request)
    {
        if (!context.IsRelational() || context.Dialect().HasOneWriter)
            return;

        bool isSerializable = context.Database.CurrentTransaction is { } begun
            ? begun.GetDbTransaction().IsolationLevel == System.Data.IsolationLevel.Serializable
            : Transaction.Current?.IsolationLevel == IsolationLevel.Serializable;
        if (isSerializable && _warnings.IsNew())
            ContextLog.IsSerializable(Warnings, request);
    }

    /// <summary>Whether a context can take part in the transaction of another one.</summary>
    internal bool CanShare(DbContext borrower, DbContext lender) =>
        BorrowedConnection.CanBorrow(borrower, lender)
        && (Options.SharesDespiteInterceptors || (SessionSetupComparison.IsAlike(borrower, lender)
            && SessionSetupComparison.HaveSameSource(borrower, lender)));
}
