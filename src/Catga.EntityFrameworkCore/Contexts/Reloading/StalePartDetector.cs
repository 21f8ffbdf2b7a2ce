using System.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Compares the JSON columns and optional complex values of tracked entities with their rows.</summary>
/// <remarks>Entity Framework cannot reload these parts in place.</remarks>
internal static class StalePartDetector
{
    /// <summary>Lists the entities whose parts differ from those in the database.</summary>
    internal static async Task<EntityEntry[]> FindAsync(
        IGrouping<IEntityType, EntityEntry> tracked, CancellationToken cancellationToken)
    {
        IPropertyBase[] parts = [.. PartsOf(tracked.Key).Where(CannotBeReloaded)];
        if (parts.Length == 0 || tracked.Key.IsOwned())
            return [];

        List<EntityEntry> stale = [];
        TrackedEntityRowReader reader = new(tracked.Key, []);
        foreach (EntityEntry entry in tracked.Where(each => each.State != EntityState.Deleted))
        {
            if (await reader.ReadCopyAsync(entry, cancellationToken).ConfigureAwait(false) is { } stored
                && !Array.TrueForAll(parts, part => IsSame(part, entry.Entity, stored)))
            {
                stale.Add(entry);
            }
        }

        return [.. stale];
    }

    /// <summary>Lists an entry and the entries that it owns.</summary>
    internal static IEnumerable<EntityEntry> WithOwned(EntityEntry owner) => PartsOf(owner.Metadata)
        .OfType<INavigation>()
        .SelectMany(part => owner.Navigation(part) is CollectionEntry items
            ? items.CurrentValue?.Cast<object>().Select(items.FindEntry) ?? []
            : [owner.Reference(part).TargetEntry])
        .OfType<EntityEntry>().SelectMany(WithOwned).Prepend(owner);

    private static bool CannotBeReloaded(IPropertyBase part) => part is INavigation owned
        ? owned.TargetEntityType.IsMappedToJson()
        : part is IComplexProperty { IsCollection: true } or IComplexProperty { IsNullable: true };

    private static IEnumerable<IPropertyBase> PartsOf(ITypeBase type) =>
    [
        .. type.GetComplexProperties(),
        .. (type as IEntityType)?.GetNavigations()
            .Where(part => part is { IsOnDependent: false, ForeignKey.IsOwnership: true }) ?? [],
    ];

    private static bool IsSame(IPropertyBase member, object one, object other)
    {
        object? first = Read(member, one);
        object? second = Read(member, other);
        if (member is IProperty column)
            return column.GetValueComparer().Equals(first, second);

        ITypeBase type = member is INavigation owned ? owned.TargetEntityType : ((IComplexProperty)member).ComplexType;
        object[] items = ItemsOf(member, first);
        object[] otherItems = ItemsOf(member, second);
        IPropertyBase[] inner = [.. type.GetProperties().Where(each => !each.IsShadowProperty()), .. PartsOf(type)];
        return items.Length == otherItems.Length
            && items.Zip(otherItems)
                .All(pair => Array.TrueForAll(inner, each => IsSame(each, pair.First, pair.Second)));
    }

    private static object? Read(IPropertyBase member, object owner) =>
        member.FieldInfo is { } field ? field.GetValue(owner) : member.PropertyInfo?.GetValue(owner);

    private static object[] ItemsOf(IPropertyBase member, object? value) =>
        value is null ? [] : member.IsCollection ? [.. ((IEnumerable)value).OfType<object>()] : [value];
}
