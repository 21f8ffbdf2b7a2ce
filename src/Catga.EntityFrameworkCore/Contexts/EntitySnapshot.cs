using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.ChangeTracking.Internal;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>An entity, and what the change tracker knows about it, at one moment.</summary>
[SuppressMessage("Usage", "EF1001", Justification = "No public method tracks an owned entity with its shadow key.")]
internal sealed class EntitySnapshot
{
    private readonly object _entity;
    private readonly IEntityType _type;
    private readonly EntityState _state;
    private readonly ObjectSnapshot _object;
    private readonly Value[] _values;
    private readonly INavigationBase[] _loaded;
    private readonly IComplexProperty[] _modifiedCollections;

    internal EntitySnapshot(EntityEntry entry)
    {
        InternalEntityEntry tracked = entry.GetInfrastructure();
        (_entity, _type, _state) = (entry.Entity, entry.Metadata, entry.State);
        _object = new(_entity, _type);
        _values = [.. _type.GetFlattenedProperties().Select(property => new Value(
            property,
            property.GetValueComparer().Snapshot(tracked[property]),
            tracked.CanHaveOriginalValue(property) ? tracked.GetOriginalValue(property) : null,
            tracked.HasTemporaryValue(property),
            tracked.IsModified(property),
            IsInTracker: property.IsShadowProperty() && !tracked.IsUnknown(property)))];
        _loaded = [.. Navigations.Where(tracked.IsLoaded)];
        _modifiedCollections = [.. entry.ComplexCollections.Where(one => one.IsModified).Select(one => one.Metadata)];
    }

    /// <summary>
    /// Deleted entities come first, so that no deletion cascades again. Then come the join entities of many-to-many
    /// relationships, because Entity Framework creates those that it misses.
    /// </summary>
    internal int TrackingOrder => _state == EntityState.Deleted ? 0
        : _type.GetForeignKeys().Any(key => key.GetReferencingSkipNavigations().Any()) ? 1
        : 2;

    private IEnumerable<INavigationBase> Navigations =>
        _type.GetNavigations().Concat<INavigationBase>(_type.GetSkipNavigations());

    internal void RestoreObject() => _object.Restore();

    internal void RestoreCollections() => _object.RestoreCollections();

    /// <summary>Tracks the entity again, in a context that has forgotten it.</summary>
    internal void Track(DbContext context)
    {
        InternalEntityEntry tracked = context.GetService<IStateManager>().GetOrCreateEntry(_entity, _type);
        foreach (Value value in _values)
        {
            // A value that is stored in one column, such as an array, can have been changed in place.
            ValueComparer comparer = value.Property.GetValueComparer();
            if (value.IsTemporary)
                tracked.SetTemporaryValue(value.Property, value.Current, setModified: false);
            else if (value.IsInTracker || !comparer.Equals(tracked[value.Property], value.Current))
                tracked[value.Property] = comparer.Snapshot(value.Current);
        }

        tracked.SetEntityState(_state == EntityState.Modified ? EntityState.Unchanged : _state);
        foreach (Value value in _state == EntityState.Added ? [] : _values)
        {
            if (!value.Property.IsKey() && tracked.CanHaveOriginalValue(value.Property)
                && !value.Property.GetValueComparer().Equals(value.Current, value.Original))
            {
                tracked.SetOriginalValue(value.Property, value.Original);
            }

            if (value.IsModified)
                tracked.SetPropertyModified(value.Property);
        }

        foreach (IComplexProperty collection in _modifiedCollections)
            tracked.ToEntityEntry().ComplexCollection(collection).IsModified = true;

        // A lazy loader remembers what the handler has loaded, and would not load it again.
        foreach (INavigationBase navigation in Navigations)
        {
            bool wasLoaded = _loaded.Contains(navigation);
            if (wasLoaded || navigation.IsCollection || tracked[navigation] is null)
                tracked.SetIsLoaded(navigation, wasLoaded);
        }
    }

    private readonly record struct Value(
        IProperty Property, object? Current, object? Original, bool IsTemporary, bool IsModified, bool IsInTracker);
}
