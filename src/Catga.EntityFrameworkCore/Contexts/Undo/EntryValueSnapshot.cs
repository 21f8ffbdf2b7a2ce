using System.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>A snapshot of an entry's values that shows later changes, even after the context is cleared.</summary>
internal sealed class EntryValueSnapshot
{
    private readonly EntityState _state;
    private readonly (IProperty Property, object? Current, object? Original)[] _values;
    private readonly (INavigationBase Navigation, object?[] Items)[] _relatedItems;

    internal EntryValueSnapshot(EntityEntry entry)
    {
        Entry = entry;
        _state = entry.State;
        _values = [.. Type.GetFlattenedProperties().Select(property =>
            (property, property.GetValueComparer().Snapshot(CurrentOf(property)), OriginalOf(property)))];

        // A lazy loader fills a navigation that the application only reads.
        _relatedItems =
        [
            .. from navigation in Type.GetNavigations().Concat<INavigationBase>(Type.GetSkipNavigations())
               where !navigation.IsShadowProperty() && (!Type.GetServiceProperties().Any() || IsLoaded(navigation))
               select (navigation, ItemsOf(navigation)),
        ];
    }

    internal EntityEntry Entry { get; private set; }

    internal IEntityType Type => Entry.Metadata;

    internal EntityState State => _state;

    internal bool HasOtherValues => _values.Any(each => Differ(each.Property, each.Current, CurrentOf(each.Property)));

    internal bool HasOtherRelations => _relatedItems.Any(each =>
        !each.Items.SequenceEqual(ItemsOf(each.Navigation), ReferenceEqualityComparer.Instance));

    internal bool HasOtherOriginals =>
        _values.Any(each => Differ(each.Property, each.Original, OriginalOf(each.Property)));

    internal static EntryValueSnapshot[] CaptureUnsaved(DbContext context) =>
        [.. new TrackedEntries(context).Unsaved.Select(entry => new EntryValueSnapshot(entry))];

    /// <summary>Whether a save would write the same values as at the snapshot, with no rollback since.</summary>
    internal bool IsSame(TrackedEntries tracked) =>
        IsTracked(tracked) && Entry.State == _state && !HasOtherValues && !HasOtherOriginals;

    /// <summary>Whether the snapshot's values differ from the entry's current original values.</summary>
    internal bool DiffersFromRow() =>
        _values.Any(each => Differ(each.Property, each.Current, OriginalOf(each.Property)));

    /// <summary>Whether each snapshot value that a rollback replaced has been changed again since.</summary>
    internal bool IsEditedAgain(EntryValueSnapshot restored) => _values.Zip(restored._values, (edited, undone) =>
        edited.Property.IsConcurrencyToken || !Differ(edited.Property, edited.Current, undone.Current)
        || Differ(edited.Property, undone.Current, CurrentOf(edited.Property))).All(static isEdited => isEdited);

    /// <summary>Whether another entry for the same row changes each value that the snapshot shows as changed.</summary>
    internal bool IsEditedIn(EntityEntry other) => _values.All(each =>
        each.Property.IsConcurrencyToken || !Differ(each.Property, each.Current, each.Original)
        || other.Property(each.Property).IsModified
        || !Differ(each.Property, each.Current, other.Property(each.Property).CurrentValue));

    internal bool IsTracked(TrackedEntries tracked) =>
        ReferenceEquals(tracked.FindNewest(Entry)?.AsUpdateEntry(), Entry.AsUpdateEntry());

    /// <summary>Switches to the new entry that a rollback created for the entity.</summary>
    internal void Follow(TrackedEntries tracked) => Entry = tracked.FindNewest(Entry) ?? Entry;

    /// <summary>Resets an entity that is no longer tracked to the values with which it was loaded.</summary>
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
