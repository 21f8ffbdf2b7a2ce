using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reports at each save if the application has changed an entity that a rollback has detached.</summary>
internal sealed class DroppedEntities(ContextRules rules)
{
    // An entity that the application has not kept needs no watching.
    private readonly ConditionalWeakTable<object, Dropped> _dropped = [];

    /// <summary>Begins to watch an entry.</summary>
    /// <param name="entry">The entry from before the rollback.</param>
    /// <param name="request">The type of the request that was rolled back.</param>
    /// <param name="origin">Where the entry comes from.</param>
    internal void Watch(EntityEntry entry, Type request, EntryOrigin origin)
    {
        _dropped.AddOrUpdate(entry.Entity, new(new(entry), request, origin));
        entry.Context.SavingChanges -= Check;
        entry.Context.SavingChanges += Check;
    }

    private void Check(object? context, SavingChangesEventArgs saving)
    {
        TrackedEntries now = new((DbContext)context!);
        foreach ((object entity, (EntryValues entry, Type request, EntryOrigin origin)) in _dropped)
        {
            if (!ReferenceEquals(entry.Entry.Context, context))
                continue;

            bool isTracked = now.FindNewest(entry.Entry) is not null;
            bool isLost = origin == EntryOrigin.Conflict
                ? entry.IsResolved
                : !isTracked && (entry.HasOtherValues || entry.HasOtherRelations);
            if (isTracked || (isLost && origin != EntryOrigin.Query))
                _dropped.Remove(entity);
            else if (isLost)
                _dropped.AddOrUpdate(entity, new(new(entry.Entry), request, origin));
            if (isLost)
                rules.ReportDetached(request, entry.Type.ClrType, isCertain: origin == EntryOrigin.Query);
        }
    }

    private sealed record Dropped(EntryValues Entry, Type Request, EntryOrigin Origin);
}

/// <summary>Where an entry comes from that a rollback has detached.</summary>
internal enum EntryOrigin
{
    /// <summary>The handler has loaded it, so the application takes it for tracked.</summary>
    Query,

    /// <summary>The handler has added or attached it, and may do so again.</summary>
    Application,

    /// <summary>An exception lists it. The caller may send the command again.</summary>
    Conflict,
}
