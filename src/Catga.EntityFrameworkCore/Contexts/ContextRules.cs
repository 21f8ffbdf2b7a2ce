using System.Collections.Concurrent;
using Catga.Starting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Decides whether a suspected loss of changes fails a handler, or causes a warning.</summary>
internal sealed class ContextRules(
    IOptions<EntityFrameworkOptions> options, ChosenDefaults defaults, ILogger<ContextRules> logger)
{
    private readonly ConcurrentDictionary<(string, Type, Type), bool> _warned = new();

    internal EntityFrameworkOptions Options => options.Value;

    internal bool WatchesUnsavedChanges => Options.UnsavedChangesChoice != false;

    private bool Refuses => Options.UnsavedChangesChoice ?? (defaults.AreStrict || Options.SharesTransaction);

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
        if (Refuses || defaults.AreStrict)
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
        if (!defaults.AreNew && IsFirst(nameof(DiscardsAtSavepoint), request, request))
            ContextLog.KeepsMessages(logger, request.Name);
        return defaults.AreNew;
    }

    internal void WarnOfStaleParts(Type request, Type entity)
    {
        if (IsFirst(nameof(WarnOfStaleParts), request, entity))
            ContextLog.StaysStale(logger, request.Name, entity.Name);
    }

    /// <summary>Whether a context can take part in the transaction of another one.</summary>
    internal bool CanShare(DbContext borrower, DbContext lender) =>
        Options.SharesTransaction && BorrowedConnection.IsPossible(borrower, lender)
        && (Options.SharesDespiteInterceptors || (SessionSetup.IsAlike(borrower, lender)
            && (!defaults.AreNew || SessionSetup.HaveSameSource(borrower, lender))));

    private bool IsFirst(string warning, Type request, Type subject) =>
        _warned.TryAdd((warning, request, subject), value: true);
}
