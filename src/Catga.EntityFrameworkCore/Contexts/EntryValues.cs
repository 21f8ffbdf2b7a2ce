using System.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Shows what has changed in an entry since one moment, also if its context has forgotten it.</summary>
internal sealed class EntryValues
{
    private readonly EntityState _state;
    private readonly (IProperty Property, object? Current, object? Original)[] _values;
    private readonly (INavigationBase Navigation, object?[] Items)[] _related;

    internal EntryValues(EntityEntry entry)
    {
        (Entry, _state) = (entry, entry.State);
        _values = [.. Type.GetFlattenedProperties().Select(property =>
            (property, property.GetValueComparer().Snapshot(CurrentOf(property)), OriginalOf(property)))];

        // A lazy loader fills a navigation that the application only reads.
        _related =
        [
            .. from navigation in Type.GetNavigations().Concat<INavigationBase>(Type.GetSkipNavigations())
               where !navigation.IsShadowProperty() && (!Type.GetServiceProperties().Any() || IsLoaded(navigation))
               select (navigation, ItemsOf(navigation)),
        ];
    }

    internal EntityEntry Entry { get; private set; }

    internal IEntityType Type => Entry.Metadata;

    internal bool HasOtherValues => _values.Any(each => Differ(each.Property, each.Current, CurrentOf(each.Property)));

    internal bool HasOtherRelations => _related.Any(each =>
        !each.Items.SequenceEqual(ItemsOf(each.Navigation), ReferenceEqualityComparer.Instance));

    /// <summary>Whether the application has given the entry new original values, and still wants to write it.</summary>
    internal bool IsResolved => HasOtherOriginals && (Entry.State is EntityState.Deleted or EntityState.Modified
        || _values.Any(each => Differ(each.Property, CurrentOf(each.Property), OriginalOf(each.Property))));

    private bool HasOtherOriginals =>
        _values.Any(each => Differ(each.Property, each.Original, OriginalOf(each.Property)));

    /// <summary>Lists the entries of a context that wait for a save.</summary>
    internal static EntryValues[] OfUnsaved(DbContext context) =>
        [.. new TrackedEntries(context).Unsaved.Select(entry => new EntryValues(entry))];

    /// <summary>Whether a save would write the same as at that moment, with no rollback since.</summary>
    internal bool IsSame(TrackedEntries now) =>
        IsTracked(now) && Entry.State == _state && !HasOtherValues && !HasOtherOriginals;

    internal bool IsTracked(TrackedEntries now) =>
        ReferenceEquals(now.FindNewest(Entry)?.AsUpdateEntry(), Entry.AsUpdateEntry());

    /// <summary>Continues with the entry that an undo has created for the entity.</summary>
    internal void Follow(TrackedEntries now) => Entry = now.FindNewest(Entry) ?? Entry;

    /// <summary>Gives an entity that is no longer tracked the values with which it was loaded.</summary>
    internal void Reset()
    {
        EntityEntry detached = TrackerInternals.EntryOf(Entry.Context, Entry.Entity, Type);
        foreach ((IProperty property, _, object? original) in _values)
        {
            // Other objects can share a complex value.
            if (!property.IsShadowProperty() && !property.IsKey() && property.DeclaringType is IEntityType
                && Differ(property, original, detached.Property(property).CurrentValue))
            {
                detached.Property(property).CurrentValue = original;
            }
        }
    }

    private static bool Differ(IProperty property, object? one, object? other) =>
        !property.GetValueComparer().Equals(one, other);

    private object? CurrentOf(IProperty property) => Entry.Property(property).CurrentValue;

    private object? OriginalOf(IProperty property) => Entry.AsUpdateEntry().CanHaveOriginalValue(property)
        ? Entry.Property(property).OriginalValue
        : CurrentOf(property);

    private bool IsLoaded(INavigationBase navigation) =>
        TrackedEntries.WithoutDetection(Entry.Context, () => Entry.Navigation(navigation).IsLoaded);

    private object?[] ItemsOf(INavigationBase navigation)
    {
        object? value = Entry.AsUpdateEntry().GetCurrentValue(navigation);
        return navigation.IsCollection ? [.. (IEnumerable?)value ?? Array.Empty<object>()] : [value];
    }
}
