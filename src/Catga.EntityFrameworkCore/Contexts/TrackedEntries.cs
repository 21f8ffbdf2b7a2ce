using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The entries of a context, listed on first use and without change detection.</summary>
internal sealed class TrackedEntries(DbContext context)
{
    internal IEnumerable<EntityEntry> Unsaved =>
        All.Where(entry => IsUnsaved(entry.EntityState)).Select(entry => entry.ToEntityEntry());

    internal IEnumerable<object> Entities => All.Select(entry => entry.ToEntityEntry().Entity);

    private IUpdateEntry[] All => field ??= [.. CreateAdapter(context).Entries];

    private ILookup<object, EntityEntry> ByEntity => field ??= All.Select(entry => entry.ToEntityEntry())
        .ToLookup<EntityEntry, object>(entry => entry.Entity, ReferenceEqualityComparer.Instance);

    /// <summary>Unlike the change tracker, the adapter lists the entries without creating an object for each.</summary>
    internal static IUpdateAdapter CreateAdapter(DbContext context) =>
        context.GetService<IUpdateAdapterFactory>().Create();

    /// <inheritdoc cref="WithoutDetection{T}"/>
    internal static void WithoutDetection(DbContext context, Action use) => WithoutDetection(context, () =>
    {
        use();
        return true;
    });

    /// <summary>Runs code without automatic change detection, which would start tracking new entities.</summary>
    internal static T WithoutDetection<T>(DbContext context, Func<T> use)
    {
        ChangeTracker tracker = context.ChangeTracker;
        bool wasEnabled = tracker.AutoDetectChangesEnabled;
        tracker.AutoDetectChangesEnabled = false;
        try
        {
            return use();
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = wasEnabled;
        }
    }

    internal static bool IsUnsaved(EntityEntry? entry) => entry is not null && IsUnsaved(entry.State);

    /// <summary>Finds the current entry of an entity. An old entry does not show that it was cleared.</summary>
    internal EntityEntry? FindNewest(EntityEntry entry) =>
        ByEntity[entry.Entity].FirstOrDefault(each => each.Metadata == entry.Metadata);

    private static bool IsUnsaved(EntityState state) =>
        state is EntityState.Added or EntityState.Modified or EntityState.Deleted;
}
