using System.Collections.Concurrent;
using System.Transactions;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Decides whether a suspected loss of changes fails a handler, or causes a warning.</summary>
internal sealed class ContextRules(
    IOptions<EntityFrameworkOptions> options, DatabaseDefaults defaults, ILogger<ContextRules> logger)
{
    private readonly ConcurrentDictionary<(string, Type, Type), bool> _warned = new();

    internal EntityFrameworkOptions Options => options.Value;

    internal bool WatchesUnsavedChanges => Options.UnsavedChangesChoice != false;

    internal DatabaseDefaults Defaults => defaults;

    /// <summary>Whether the program can be one whose rollbacks have also discarded the changes of the caller.</summary>
    internal bool NamesKeptChanges => Options.EntitiesOfCallerChoice is null && !defaults.RestoresEntities;

    private bool Refuses => Options.UnsavedChangesChoice ?? (defaults.RefusesLostChanges || Options.SharesTransaction);

    /// <summary>Whether a handler can succeed although it leaves changes, which its sender may save.</summary>
    internal bool ToleratesUnsaved(Type request, DbContext context)
    {
        if (!Refuses && IsFirst(nameof(ToleratesUnsaved), request, context.GetType()))
            ContextLog.MayLoseChanges(logger, request.Name, context.GetType().Name);
        return !Refuses;
    }

    /// <summary>Whether a handler can succeed after an error that has rolled back no change that Catga knows.</summary>
    internal bool ToleratesRollback(Type request)
    {
        // RefusesUnsavedChanges = false was released beside this refusal, and so does not turn it off.
        if (Refuses || defaults.RefusesLostChanges)
            return false;

        ContextLog.IgnoredError(logger, request.Name);
        return true;
    }

    internal void WarnOfSaveOutside(Type request, DbContext context)
    {
        if (IsFirst(nameof(WarnOfSaveOutside), request, context.GetType()))
            ContextLog.SavesOutside(logger, request.Name, context.GetType().Name);
    }

    /// <summary>Whether the messages since a savepoint go when the handler rolls back to it.</summary>
    internal bool DiscardsAtSavepoint(Type request)
    {
        if (!defaults.DiscardsAtSavepoint && IsFirst(nameof(DiscardsAtSavepoint), request, request))
            ContextLog.KeepsMessages(logger, request.Name);
        return defaults.DiscardsAtSavepoint;
    }

    internal void WarnOfStaleParts(Type request, Type entity)
    {
        if (IsFirst(nameof(WarnOfStaleParts), request, entity))
            ContextLog.StaysStale(logger, request.Name, entity.Name);
    }

    /// <summary>Whether an entity of the caller gets the concurrency token that its row has by now.</summary>
    /// <remarks>The caller may have compared the old one with the version that its user has edited.</remarks>
    internal bool ReloadsToken(Type request, Type entity)
    {
        if (Options.ReloadsConcurrencyTokens is null && IsFirst(nameof(ReloadsToken), request, entity))
            ContextLog.KeepsToken(logger, request.Name, entity.Name);
        return Options.ReloadsConcurrencyTokens == true;
    }

    internal void WarnOfKeptChange(Type request, Type entity)
    {
        if (IsFirst(nameof(WarnOfKeptChange), request, entity))
            ContextLog.SavesKept(logger, request.Name, entity.Name);
    }

    internal void WarnOfOwnSetup(Type request, DbContext context)
    {
        if (IsFirst(nameof(WarnOfOwnSetup), request, context.GetType()))
            ContextLog.HasOwnSetup(logger, request.Name, context.GetType().Name);
    }

    internal void WarnOfUndoneJobChange(Type context)
    {
        if (IsFirst(nameof(WarnOfUndoneJobChange), context, context))
            ContextLog.UndoesJobChange(logger, context.Name);
    }

    /// <summary>Reports a change of an entity that a rollback has detached.</summary>
    internal void ReportDetached(Type request, Type entity, bool isCertain)
    {
        string problem = $"A change of a {entity.Name} is not saved, because the rollback of {request.Name} has "
            + "detached its entry. Load an entity that a service keeps before the send, or load it again. Resolve a "
            + "conflict in the handler, or send the command again.";
        if (isCertain && defaults.RestoresEntities && WatchesUnsavedChanges)
            throw new InvalidOperationException(problem);
        ContextLog.ChangedDetached(logger, problem);
    }

    internal void WarnOfRepeatedSave(Type request, Type entity)
    {
        if (IsFirst(nameof(WarnOfRepeatedSave), request, entity))
            ContextLog.SavesAgain(logger, request.Name, entity.Name);
    }

    internal void WarnOfBrokenOffWork(Type request)
    {
        if (IsFirst(nameof(WarnOfBrokenOffWork), request, request))
            ContextLog.IsBrokenOff(logger, request.Name);
    }

    internal void WarnOfCommittedPart(Type request)
    {
        if (IsFirst(nameof(WarnOfCommittedPart), request, request))
            ContextLog.CommitsBrokenOffWork(logger, request.Name);
    }

    internal void WarnOfFailedEvent(Type request, Exception failure)
    {
        if (IsFirst(nameof(WarnOfFailedEvent), request, failure.GetType()))
            ContextLog.IgnoresFailedEvent(logger, failure, request.Name);
    }

    internal void WarnOfEmptyKey(Type request, Type entity, string place)
    {
        if (IsFirst(place, request, entity))
            ContextLog.CopiesEmptyKey(logger, request.Name, entity.Name, place);
    }

    internal void WarnOfEarlyReply(Type response, Exception failure)
    {
        if (IsFirst(nameof(WarnOfEarlyReply), response, response))
            ContextLog.RecordsEarlyReply(logger, failure, response.Name);
    }

    internal void WarnOfHiddenChanges(Type sender, Type request)
    {
        if (IsFirst(nameof(WarnOfHiddenChanges), sender, request))
            ContextLog.HidesChanges(logger, sender.Name, request.Name);
    }

    internal void WarnOfUnmappedType(Type borrower, Type lender)
    {
        if (IsFirst(nameof(WarnOfUnmappedType), borrower, lender))
            ContextLog.LacksMapping(logger, borrower.Name, lender.Name);
    }

    internal void NameInnerBehaviors(string behaviors) => ContextLog.RunInside(logger, behaviors);

    internal void ReportFailedAction(Exception failure) => ContextLog.ActionFailed(logger, failure);

    /// <summary>Explains the errors of a caller's scope. Some come only at its end, after the command.</summary>
    internal void WatchScope(Type request) => Transaction.Current?.TransactionCompleted += (_, ended) =>
    {
        if (ended.Transaction?.TransactionInformation.Status == TransactionStatus.Aborted
            && IsFirst(nameof(WatchScope), request, request))
        {
            ContextLog.ScopeAborted(logger, request.Name);
        }
    };

    /// <summary>Warns if the search for an id also locks the ids beside it.</summary>
    internal void CheckIsolation(DbContext context, string request)
    {
        if (!context.IsRelational() || context.Dialect().HasOneWriter)
            return;

        bool isSerializable = context.Database.CurrentTransaction is { } begun
            ? begun.GetDbTransaction().IsolationLevel == System.Data.IsolationLevel.Serializable
            : Transaction.Current?.IsolationLevel == IsolationLevel.Serializable;
        if (isSerializable && IsFirst(nameof(CheckIsolation), context.GetType(), context.GetType()))
            ContextLog.IsSerializable(logger, request);
    }

    /// <summary>Whether a context can take part in the transaction of another one.</summary>
    internal bool CanShare(DbContext borrower, DbContext lender) =>
        Options.SharesTransaction && BorrowedConnection.IsPossible(borrower, lender)
        && (Options.SharesDespiteInterceptors || (SessionSetup.IsAlike(borrower, lender)
            && (!defaults.ComparesDataSources || SessionSetup.HaveSameSource(borrower, lender))));

    private bool IsFirst(string warning, Type request, Type subject) =>
        _warned.TryAdd((warning, request, subject), value: true);
}
