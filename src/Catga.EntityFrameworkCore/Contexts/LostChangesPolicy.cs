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

    /// <summary>The members of each type that <see cref="PrematureKeyCopyDetector"/> checks.</summary>
    internal ConcurrentDictionary<Type, PropertyInfo[]> IdMembers { get; } = [];

    internal EntityFrameworkOptions Options => options.Value;

    /// <summary>Describes a save that would miss a change to an entity that a rollback has detached.</summary>
    internal static InvalidOperationException DescribeDetached(Type request, Type entity) => new(WarningFilter.Format(
        WarningCode.DetachedEntityChanged,
        $"A change to a {entity.Name} was not saved, because {request.Name} has detached its entry, after a rollback "
        + "or because its JSON column was outdated. If a service keeps the entity, load it before you send the "
        + "command, or query it again. Resolve a conflict in the handler, or send the command again."));

    internal static InvalidOperationException DescribeCleared(Type request, Type entity) => new(
        $"The handler of {request.Name} has cleared the change tracker, which contained a nested command's unsaved "
        + $"change to a {entity.Name}. Nothing was saved. Call SaveChangesAsync before ChangeTracker.Clear.");

    internal static InvalidOperationException DescribeClearedByNested(Type nested, Type entity) => new(
        $"The handler of {nested.Name} has cleared the change tracker, which contained its sender's unsaved change to "
        + $"a {entity.Name}. Nothing was saved. Call SaveChangesAsync before you send {nested.Name}.");

    internal static InvalidOperationException DescribeChangeInGet(Type request) => new(WarningFilter.Format(
        WarningCode.TransactionalGet,
        $"The handler of {request.Name} has changed an entity during a GET request, so nothing was saved. If the "
        + "change is only for display, make the request an IQuery<T>. To save it, make the request an ICommand<T>."));

    internal static InvalidOperationException DescribeEmptyKey(Type request, Type entity, string place) =>
        new(WarningFilter.Format(
            WarningCode.EmptyGeneratedKey,
            $"The handler of {request.Name} has added a {entity.Name} whose key is generated on save, but {place} has "
            + "copied that key while it was empty. Call SaveChangesAsync before you read the key or add a domain "
            + "event, or assign the key yourself."));

    internal static InvalidOperationException DescribeSchedulerNotEnlisted() => new(WarningFilter.Format(
        WarningCode.SchedulerNotEnlisted,
        "IJobScheduler is called in a TransactionScope, but the connection string turns off enlistment, so a rollback "
        + "would not undo the call. Remove Enlist=false, begin the transaction on the context, or make the call in a "
        + "scope with TransactionScopeOption.Suppress."));

    internal static InvalidOperationException DescribeKeptAttempt(Type request) => new(WarningFilter.Format(
        WarningCode.FailedAttemptCommitted,
        $"The handler of {request.Name} did not succeed, but a behavior returned a success, and the failed attempt "
        + "cannot be undone alone. Nothing was saved. Await each call of next before you continue. On SQL Server, "
        + "turn off MultipleActiveResultSets."));

    internal static InvalidOperationException DescribeIgnoredEventFailure(Type request, Exception failure) => new(
        WarningFilter.Format(
            WarningCode.DomainEventFailureIgnored,
            $"The handler of {request.Name} or one of its behaviors has caught the exception of a domain event "
            + "handler, so the event would be half handled. Nothing was saved. Let the exception propagate, or catch "
            + "it in the event handler."),
        failure);

    internal KeyCopies KeyCopies { get; } = new(inspector);

    internal void ReportChangesAfterLastSave(Type request, string changes) => runtimeWarnings?.Warn(
        WarningCode.ChangesAfterLastSave,
        $"Repeated saves of {TypeNames.Of(request)} keep leaving changes, so the commit would miss the last ones: "
        + $"{changes}. Nothing was saved. Make these changes before the save, as in SavingChangesAsync, "
        + "or call SaveChangesAsync in the code that makes them.");

    internal void ReportRewrite(Type request, string[] properties) => runtimeWarnings?.Warn(
        WarningCode.SavedEntitySavedAgain,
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
