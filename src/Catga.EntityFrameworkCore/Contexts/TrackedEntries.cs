using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The entries of a context. It lists them at the first question, and detects no changes.</summary>
internal sealed class TrackedEntries(DbContext context)
{
    /// <summary>The entries that wait for a save.</summary>
    internal IEnumerable<EntityEntry> Unsaved => All.Where(IsUnsaved);

    internal IEnumerable<object> Entities => All.Select(entry => entry.Entity);

    private EntityEntry[] All => field ??= WithoutDetection(context, () => context.ChangeTracker.Entries().ToArray());

    private ILookup<object, EntityEntry> ByEntity =>
        field ??= All.ToLookup<EntityEntry, object>(entry => entry.Entity, ReferenceEqualityComparer.Instance);

    /// <summary>Uses entries and navigations, which would otherwise detect changes, and track new entities.</summary>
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

    /// <summary>Finds the entry that tracks an entity now. An older one does not show that it was cleared.</summary>
    internal EntityEntry? FindNewest(EntityEntry entry) =>
        ByEntity[entry.Entity].FirstOrDefault(each => each.Metadata == entry.Metadata);
}
