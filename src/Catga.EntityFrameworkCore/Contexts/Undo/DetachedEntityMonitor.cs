using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Fails a save if the application has changed an entity that a rollback has detached.</summary>
internal sealed class DetachedEntityMonitor
{
    // The references are weak, because an entity that the application has released needs no monitoring.
    private readonly ConditionalWeakTable<object, DetachedEntry> _detachedEntries = [];

    /// <summary>Starts monitoring an entry from before the rollback of a request.</summary>
    internal void Watch(EntityEntry entry, Type request, EntryOrigin origin)
    {
        _detachedEntries.AddOrUpdate(entry.Entity, new(new(entry), request, origin));
        entry.Context.SavingChanges -= Check;
        entry.Context.SavingChanges += Check;
    }

    /// <summary>Stops monitoring an entity. Returns its origin, or null if it was not monitored.</summary>
    internal EntryOrigin? Forget(object entity) =>
        _detachedEntries.Remove(entity, out DetachedEntry? known) ? known.Origin : null;

    /// <summary>Returns an action that makes the changes so far reportable again.</summary>
    /// <remarks>Undoing the attempt that received the error does not undo a change made before that attempt.</remarks>
    internal Action CreateSavepoint()
    {
        KeyValuePair<object, DetachedEntry>[] changed =
        [
            .. _detachedEntries.Where(each => each.Value is { Origin: EntryOrigin.Query, Entry: var entry }
                && ScopeContexts.IsAlive(entry.Entry.Context) && IsChanged(entry)),
        ];
        return () => Array.ForEach(changed, each => _detachedEntries.AddOrUpdate(each.Key, each.Value));
    }

    private static bool IsChanged(EntryValueSnapshot entry) => entry.HasOtherValues || entry.HasOtherRelations;

    private void Check(object? context, SavingChangesEventArgs saving)
    {
        TrackedEntries tracked = new((DbContext)context!);
        foreach ((object entity, (EntryValueSnapshot entry, Type request, EntryOrigin origin)) in _detachedEntries)
        {
            if (!ReferenceEquals(entry.Entry.Context, context))
                continue;

            bool isTracked = tracked.FindNewest(entry.Entry) is not null;
            bool isLost = !isTracked && IsChanged(entry);
            if (isTracked || (isLost && origin != EntryOrigin.Query))
                _detachedEntries.Remove(entity);
            else if (isLost)
                _detachedEntries.AddOrUpdate(entity, new(new(entry.Entry), request, origin));
            if (isLost)
                throw LostChangesPolicy.DescribeDetached(request, entry.Type.ClrType);
        }
    }

    private sealed record DetachedEntry(EntryValueSnapshot Entry, Type Request, EntryOrigin Origin);
}

/// <summary>How an entry that a rollback has detached came to be tracked.</summary>
internal enum EntryOrigin
{
    /// <summary>The handler loaded it, so the application assumes that it is still tracked.</summary>
    Query,

    /// <summary>The handler has added or attached it, and may do so again.</summary>
    Application,
}
