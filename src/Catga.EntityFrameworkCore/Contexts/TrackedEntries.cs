using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The entries of a context, listed on first use and without change detection.</summary>
internal sealed class TrackedEntries(DbContext context)
{
    internal IEnumerable<EntityEntry> Unsaved => All.Where(IsUnsaved);

    internal IEnumerable<object> Entities => All.Select(entry => entry.Entity);

    private EntityEntry[] All => field ??= WithoutDetection(context, () => context.ChangeTracker.Entries().ToArray());

    private ILookup<object, EntityEntry> ByEntity =>
        field ??= All.ToLookup<EntityEntry, object>(entry => entry.Entity, ReferenceEqualityComparer.Instance);

    /// <summary>Runs code without automatic change detection, which would start tracking new entities.</summary>
    internal static T WithoutDetection<T>(DbContext context, Func<T> use)
    {
        ChangeTracker tracker = context.ChangeTracker;
        (bool wasEnabled, tracker.AutoDetectChangesEnabled) = (tracker.AutoDetectChangesEnabled, false);
        try
        {
            return use();
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = wasEnabled;
        }
    }

    internal static bool IsUnsaved(EntityEntry? entry) =>
        entry?.State is EntityState.Added or EntityState.Modified or EntityState.Deleted;

    /// <summary>Finds the current entry of an entity. An old entry does not show that it was cleared.</summary>
    internal EntityEntry? FindNewest(EntityEntry entry) =>
        ByEntity[entry.Entity].FirstOrDefault(each => each.Metadata == entry.Metadata);
}
