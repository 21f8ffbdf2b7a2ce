using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reloads tracked entities from the database, and keeps their unsaved changes.</summary>
/// <remarks>A query returns a tracked entity as it is, even if another transaction has changed its row.</remarks>
internal static class EntityReloader
{
    /// <summary>Lists the loaded collection navigations, to which a reload of the entity adds no new rows.</summary>
    internal static CollectionEntry[] FindLoadedCollections(EntityEntry entry) => TrackedEntries.WithoutDetection(
        entry.Context,
        () => entry.Collections.Where(each => each.IsLoaded && !each.Metadata.TargetEntityType.IsOwned()).ToArray());

    /// <summary>
    /// Reloads some entities. <paramref name="takesToken"/> decides whether an unchanged entity gets its row's
    /// newer concurrency token.
    /// </summary>
    internal static async Task ReloadAsync(
        IEnumerable<EntityEntry> tracked, Func<IEntityType, bool> takesToken, CancellationToken cancellationToken)
    {
        ILookup<IEntityType, EntityEntry> byType = tracked
            .Where(entry => entry.State is EntityState.Unchanged or EntityState.Modified)
            .Where(entry => !entry.Metadata.IsMappedToJson() && entry.Metadata.GetTableName() is not null)
            .ToLookup(entry => entry.Metadata);
        List<EntityEntry> gone = [];
        foreach (IGrouping<IEntityType, EntityEntry> entries in byType)
        {
            IProperty[] columns = [.. ColumnsOf(entries.Key)];
            List<object?[]?> rows = await new TrackedEntityRowReader(entries.Key, columns)
                .ReadAsync(entries, cancellationToken).ConfigureAwait(false);
            foreach ((EntityEntry entry, object?[]? row) in entries.Zip(rows))
            {
                if (row is not null)
                    Apply(entry, columns, row, takesToken);
                else if (entry.State == EntityState.Unchanged)
                    gone.Add(entry);
            }
        }

        // Only a deletion takes an entity out of the collections of others. It comes last, so that it does not cascade
        // to an entity that has moved to another parent.
        gone.ForEach(static entry => entry.State = EntityState.Deleted);
        gone.ForEach(static entry => entry.State = EntityState.Detached);
        foreach (IGrouping<IEntityType, EntityEntry> owners in byType.Where(each => CanGetOwned(each.Key)))
        {
            HashSet<IEntityType> deleted = FindDeletedTypes(owners.First().Context);
            EntityEntry[] safe = [.. owners.Where(owner => deleted.Count == 0 || !HasReplacedPart(owner, deleted))];
            await new TrackedEntityRowReader(owners.Key, []).LoadOwnedAsync(safe, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private static HashSet<IEntityType> FindDeletedTypes(DbContext context) => TrackedEntries.WithoutDetection(
        context,
        () => context.ChangeTracker.Entries().Where(entry => entry.State == EntityState.Deleted)
            .Select(entry => entry.Metadata).ToHashSet());

    // In Entity Framework Core 11, a query of the owner marks such a replacement as unchanged, so it is never saved.
    private static bool HasReplacedPart(EntityEntry owner, HashSet<IEntityType> deleted) => OwnedParts(owner.Metadata)
        .SelectMany(part => owner.Navigation(part) is CollectionEntry items
            ? items.CurrentValue?.Cast<object>().Select(items.FindEntry) ?? []
            : [owner.Reference(part).TargetEntry])
        .OfType<EntityEntry>()
        .Any(part => (part.State == EntityState.Added && deleted.Contains(part.Metadata))
            || HasReplacedPart(part, deleted));

    // A query of the outermost owner loads all that it owns. It would mix old and new items of a JSON column.
    private static bool CanGetOwned(IEntityType type) =>
        !type.IsOwned() && OwnedParts(type).Any()
        && !OwnedParts(type).Any(part => part.TargetEntityType.IsMappedToJson());

    private static IEnumerable<INavigation> OwnedParts(IEntityType type) =>
        type.GetNavigations().Where(part => part is { IsOnDependent: false, ForeignKey.IsOwnership: true });

    private static IEnumerable<IProperty> ColumnsOf(ITypeBase type) => type.GetProperties().Concat(
        type.GetComplexProperties().Where(part => !part.IsCollection && !part.IsNullable)
            .SelectMany(part => ColumnsOf(part.ComplexType)));

    private static void Apply(EntityEntry entry, IProperty[] columns, object?[] row, Func<IEntityType, bool> takesToken)
    {
        // The application may have turned the automatic detection off, so detect changes here.
        entry.DetectChanges();
        bool isUnchanged = entry.State == EntityState.Unchanged;
        foreach ((IProperty column, object? value) in columns.Zip(row))
        {
            // A modified entity keeps its token, so that the caller still gets a concurrency conflict.
            PropertyEntry property = entry.Property(column);
            if (column.IsKey() || property.IsModified || column.GetValueComparer().Equals(property.CurrentValue, value)
                || (column.IsConcurrencyToken && !(isUnchanged && takesToken(entry.Metadata))))
            {
                continue;
            }

            property.CurrentValue = value;
            if (entry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications
                || column.IsConcurrencyToken || column.IsForeignKey())
            {
                property.OriginalValue = value;
            }

            property.IsModified = false;
        }
    }
}
