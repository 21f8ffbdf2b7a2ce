using System.Collections;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.ChangeTracking.Internal;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Shows what has changed in an entry since one moment, also if its context has forgotten it.</summary>
[SuppressMessage("Usage", "EF1001", Justification = "The public methods would detect changes, and track entities.")]
internal sealed class EntryValues
{
    private readonly InternalEntityEntry _entry;
    private readonly EntityState _state;
    private readonly (IProperty Property, object? Current, object? Original)[] _values;
    private readonly (INavigationBase Navigation, object?[] Items)[] _related;

    internal EntryValues(EntityEntry entry)
    {
        (_entry, _state) = (entry.GetInfrastructure(), entry.State);
        _values = [.. Type.GetFlattenedProperties().Select(property =>
            (property, property.GetValueComparer().Snapshot(_entry[property]), OriginalOf(property)))];

        // A lazy loader fills a navigation that the application only reads.
        _related =
        [
            .. from navigation in Type.GetNavigations().Concat<INavigationBase>(Type.GetSkipNavigations())
               where !navigation.IsShadowProperty()
                   && (!Type.GetServiceProperties().Any() || _entry.IsLoaded(navigation))
               select (navigation, ItemsOf(navigation)),
        ];
    }

    internal IEntityType Type => _entry.EntityType;

    internal DbContext Context => _entry.Context;

    /// <summary>Whether the context tracks the entity, with this entry or a newer one.</summary>
    internal bool IsTracked => IsInContext(_entry.ToEntityEntry());

    /// <summary>Whether the entity still waits for a save.</summary>
    internal bool IsPending => Newest is { } newest && IsUnsaved(newest.EntityState);

    /// <summary>Whether a save would write the same as at that moment, with no rollback since.</summary>
    internal bool IsSame =>
        ReferenceEquals(Newest, _entry) && _entry.EntityState == _state && !HasOtherValues && !HasOtherOriginals;

    internal bool HasOtherValues => _values.Any(each => Differ(each.Property, each.Current, _entry[each.Property]));

    internal bool HasOtherRelations => _related.Any(each =>
        !each.Items.SequenceEqual(ItemsOf(each.Navigation), ReferenceEqualityComparer.Instance));

    /// <summary>Whether the application has given the entry new original values, and still wants to write it.</summary>
    internal bool IsResolved => HasOtherOriginals && (_entry.EntityState == EntityState.Deleted
        || _values.Any(each => Differ(each.Property, _entry[each.Property], OriginalOf(each.Property))));

    private bool HasOtherOriginals =>
        _values.Any(each => Differ(each.Property, each.Original, OriginalOf(each.Property)));

    private InternalEntityEntry? Newest => _entry.StateManager.TryGetEntry(_entry.Entity, Type);

    /// <summary>Lists the entries of a context that wait for a save.</summary>
    internal static EntryValues[] OfUnsaved(DbContext context) =>
    [
        .. context.GetService<IStateManager>().Entries.Where(entry => IsUnsaved(entry.EntityState))
            .Select(entry => new EntryValues(entry.ToEntityEntry())),
    ];

    /// <summary>Whether an entry is tracked. Its state does not show that the context was cleared.</summary>
    internal static bool IsInContext(EntityEntry entry) =>
        entry.GetInfrastructure().StateManager.TryGetEntry(entry.Entity, entry.Metadata)
            is { EntityState: not EntityState.Detached };

    internal void Accept() => _entry.AcceptChanges();

    /// <summary>Gives an entity that is no longer tracked the values with which it was loaded.</summary>
    internal void Reset()
    {
        InternalEntityEntry detached = _entry.StateManager.GetOrCreateEntry(_entry.Entity, Type);
        foreach ((IProperty property, _, object? original) in _values)
        {
            // Other objects can share a complex value.
            if (!property.IsShadowProperty() && !property.IsKey() && property.DeclaringType is IEntityType
                && Differ(property, original, detached[property]))
            {
                detached[property] = original;
            }
        }
    }

    private static bool IsUnsaved(EntityState state) => state is not (EntityState.Unchanged or EntityState.Detached);

    private static bool Differ(IProperty property, object? one, object? other) =>
        !property.GetValueComparer().Equals(one, other);

    private object? OriginalOf(IProperty property) =>
        _entry.CanHaveOriginalValue(property) ? _entry.GetOriginalValue(property) : _entry[property];

    private object?[] ItemsOf(INavigationBase navigation) => navigation.IsCollection
        ? [.. (IEnumerable?)_entry[navigation] ?? Array.Empty<object>()]
        : [_entry[navigation]];
}
