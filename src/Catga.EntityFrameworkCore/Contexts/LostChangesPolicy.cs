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

/// <summary>Decides whether a suspected loss of changes fails a handler, or causes a warning.</summary>
internal sealed class LostChangesPolicy(
    IOptions<EntityFrameworkOptions> options,
    DatabaseDefaults defaults,
    ILogger<LostChangesPolicy> logger,
    IServiceProvider services,
    RuntimeWarnings? runtimeWarnings = null)
{
    private readonly WarningFilter _filter = new(services);
    private readonly WarningDeduplicator _warnings = new();

    /// <summary>Receives the warnings that are logged only once. They never change an outcome.</summary>
    internal LogOnceLogger Warnings { get; } = new(logger);

    /// <summary>The members of each type that <see cref="PrematureKeyCopyDetector"/> checks.</summary>
    internal ConcurrentDictionary<Type, PropertyInfo[]> IdMembers { get; } = [];

    internal EntityFrameworkOptions Options => options.Value;

    internal bool WatchesUnsavedChanges => Options.UnsavedChangesChoice != false;

    internal DatabaseDefaults Defaults => defaults;

    /// <summary>Whether the application may rely on earlier rollbacks, which discarded the caller's changes.</summary>
    internal bool WarnsOfKeptChanges => Options.EntitiesOfCallerChoice is null && !defaults.RestoresEntities;

    internal bool WarnsOfRewrites { get; } = runtimeWarnings?.IsEnabled(WarningCode.SavedEntitySavedAgain) == true;

    private bool RefusesLostChanges =>
        Options.UnsavedChangesChoice ?? (defaults.RefusesLostChanges || Options.SharesTransaction);

    /// <summary>Whether a handler can succeed with unsaved changes, which its sender may still save.</summary>
    internal bool ToleratesUnsaved(Type request, DbContext context)
    {
        if (!RefusesLostChanges)
            ContextLog.MayLoseChanges(Warnings, request.Name, context.GetType().Name);
        return !RefusesLostChanges;
    }

    /// <summary>Whether a handler can succeed after an error that rolled back no change known to Catga.</summary>
    internal bool ToleratesRollback(Type request)
    {
        // This error already applied when RefusesUnsavedChanges = false was released, so false does not turn it off.
        if (RefusesLostChanges || defaults.RefusesLostChanges)
            return false;

        ContextLog.IgnoredError(logger, request.Name);
        return true;
    }

    /// <summary>Whether a rollback to a savepoint discards the messages enqueued after that savepoint.</summary>
    internal bool DiscardsAtSavepoint(Type request)
    {
        if (!defaults.DiscardsAtSavepoint)
            ContextLog.KeepsMessages(Warnings, request.Name);
        return defaults.DiscardsAtSavepoint;
    }

    /// <summary>Whether the caller's entity gets the current concurrency token of its row.</summary>
    /// <remarks>The caller may have compared the old one with the version that its user has edited.</remarks>
    internal bool ReloadsToken(Type request, Type entity)
    {
        if (Options.ReloadsConcurrencyTokens is null)
            ContextLog.KeepsToken(Warnings, request.Name, entity.Name);
        return Options.ReloadsConcurrencyTokens == true;
    }

    /// <summary>Reports a change to an entity that a rollback has detached.</summary>
    internal void ReportDetached(Type request, Type entity, bool isCertain)
    {
        string problem = $"A change to a {entity.Name} was not saved, because the rollback of {request.Name} has "
            + "detached its entry. If a service keeps the entity, load it before you send the command, or query it "
            + "again. Resolve a conflict in the handler, or send the command again. For a behavior inside the "
            + "transaction, you can set Catga:UndoesFailedAttempts to false, but its retries then keep the rows and "
            + "events of failed attempts.";

        // A behavior that retries can swallow the exception, so also log the problem.
        ContextLog.ChangedDetached(_filter.For(WarningCode.DetachedEntityChanged, logger), problem);
        if (isCertain && defaults.RestoresEntities && WatchesUnsavedChanges)
            throw new InvalidOperationException(problem);
    }

    internal void ReportKeptAttempt(Type request) =>
        ContextLog.CommitsFailedAttempt(_filter.For(WarningCode.FailedAttemptCommitted, Warnings), request.Name);

    internal void ReportIgnoredEventFailure(Type request, Exception failure) => ContextLog.IgnoresFailedEvent(
        _filter.For(WarningCode.DomainEventFailureIgnored, Warnings), failure, request.Name);

    internal void ReportChangesAfterLastSave(Type request, string changes) => runtimeWarnings?.Warn(
        WarningCode.ChangesAfterLastSave,
        $"Repeated saves of {TypeNames.Of(request)} keep leaving changes, so the commit misses the last ones: "
        + $"{changes}. Their events are still published. Make these changes before the save, as in SavingChangesAsync, "
        + "or call SaveChangesAsync in the code that makes them.");

    internal void ReportRewrite(Type request, string[] properties) => runtimeWarnings?.Warn(
        WarningCode.SavedEntitySavedAgain,
        $"The save of {TypeNames.Of(request)} has written an entity and then changed it, so Catga saves these "
        + $"properties again: {StartupReport.List(properties.Order(StringComparer.Ordinal))}. If the new values must "
        + "not be stored, such as decrypted text, use a value converter, or set Catga:Database:SavesFollowUpChanges to "
        + "false. Otherwise, call SaveChangesAsync in the code that sets them.");

    internal void LogInnerBehaviors(string behaviors) => ContextLog.RunInside(logger, behaviors);

    internal void ReportFailedAction(Exception failure) => ContextLog.ActionFailed(logger, failure);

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
        Options.SharesTransaction && BorrowedConnection.CanBorrow(borrower, lender)
        && (Options.SharesDespiteInterceptors || (SessionSetupComparison.IsAlike(borrower, lender)
            && (!defaults.ComparesDataSources || SessionSetupComparison.HaveSameSource(borrower, lender))));
}
