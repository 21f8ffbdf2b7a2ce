using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>An entity, and what the change tracker knows about it, at one moment.</summary>
/// <remarks>The automatic detection of changes must be off while a snapshot is taken or tracked.</remarks>
internal sealed class EntitySnapshot
{
    private readonly object _entity;
    private readonly IEntityType _type;
    private readonly Shape _shape;
    private readonly EntityState _state;
    private readonly ObjectSnapshot _object;
    private readonly Value[] _values;
    private readonly INavigationBase[] _loadedNavigations;
    private readonly IComplexProperty[] _modifiedCollections;

    /// <summary>Takes the snapshot. <paramref name="isDetected"/> says whether the entry's state is current.</summary>
    internal EntitySnapshot(IUpdateEntry tracked, bool isDetected)
    {
        EntityEntry entry = tracked.ToEntityEntry();
        _entity = entry.Entity;
        _type = entry.Metadata;
        _state = entry.State;
        _shape = _type.GetOrAddRuntimeAnnotationValue("Catga:Shape", static type => new Shape(type!), _type);
        _object = new(_entity, _type);

        // The tracker knows nothing about the fields of an unchanged entity that the object does not have.
        IProperty[] properties =
            isDetected && _state == EntityState.Unchanged && !Array.Exists(_shape.Keys, tracked.HasTemporaryValue)
                ? _shape.OutsideFields
                : _shape.Properties;
        _values = properties.Length == 0 ? [] : new Value[properties.Length];
        for (int index = 0; index < _values.Length; index++)
        {
            IProperty property = properties[index];
            _values[index] = new(
                property,
                property.GetValueComparer().Snapshot(tracked.GetCurrentValue(property)),
                tracked.CanHaveOriginalValue(property) ? tracked.GetOriginalValue(property) : null,
                tracked.HasTemporaryValue(property),
                tracked.IsModified(property),
                IsInTracker: property.IsShadowProperty() && !TrackerInternals.IsUnknown(entry, property));
        }

        _loadedNavigations = _shape.Navigations.Length == 0 ? [] : FindLoaded(entry, _shape.Navigations);
        _modifiedCollections = _shape.HasComplexCollections
            ? [.. entry.ComplexCollections.Where(one => one.IsModified).Select(one => one.Metadata)]
            : [];
    }

    internal object Entity => _entity;

    /// <summary>Whether <see cref="Matches"/> also means that change detection would find nothing.</summary>
    /// <remarks>The dependents of a principal can change and be saved while its own state stays the same.</remarks>
    internal bool ProvesNoChange => !_shape.NeedsDetection;

    /// <summary>Whether the entity was unchanged, and is still as it was.</summary>
    internal bool Matches(IUpdateEntry entry)
    {
        if (_state != EntityState.Unchanged || entry.EntityState != _state || !_object.IsCurrent())
            return false;

        foreach (Value value in _values)
        {
            if (!value.Property.GetValueComparer().Equals(entry.GetCurrentValue(value.Property), value.Current))
                return false;
        }

        return _shape.Navigations.Length == 0
            || FindLoaded(entry.ToEntityEntry(), _shape.Navigations).SequenceEqual(_loadedNavigations);
    }

    /// <summary>
    /// Deleted entities come first, so that no deletion cascades again. Then come the join entities of many-to-many
    /// relationships, because Entity Framework creates missing ones.
    /// </summary>
    internal int TrackingOrder => _state == EntityState.Deleted ? 0
        : _type.GetForeignKeys().Any(key => key.GetReferencingSkipNavigations().Any()) ? 1
        : 2;

    internal void RestoreObject() => _object.Restore();

    internal void RestoreCollections() => _object.RestoreCollections();

    /// <summary>Tracks the entity again in a cleared context, and returns its entry.</summary>
    internal EntityEntry Track(DbContext context)
    {
        EntityEntry entry = TrackerInternals.EntryOf(context, _entity, _type);
        foreach (Value value in _values)
        {
            // A value that is stored in one column, such as an array, may have been changed in place.
            ValueComparer comparer = value.Property.GetValueComparer();
            PropertyEntry property = entry.Property(value.Property);
            if (value.IsTemporary)
                TrackerInternals.SetTemporaryValue(entry, value.Property, value.Current);
            else if (value.IsInTracker || !comparer.Equals(property.CurrentValue, value.Current))
                property.CurrentValue = comparer.Snapshot(value.Current);
        }

        entry.State = _state == EntityState.Modified ? EntityState.Unchanged : _state;
        foreach (Value value in _state == EntityState.Added ? [] : _values)
        {
            if (!value.Property.IsKey() && entry.AsUpdateEntry().CanHaveOriginalValue(value.Property)
                && !value.Property.GetValueComparer().Equals(value.Current, value.Original))
            {
                entry.Property(value.Property).OriginalValue = value.Original;
            }

            if (value.IsModified)
                entry.Property(value.Property).IsModified = true;
        }

        foreach (IComplexProperty collection in _modifiedCollections)
            entry.ComplexCollection(collection).IsModified = true;

        // A lazy loader remembers what the handler has loaded, and would not load it again.
        foreach (NavigationEntry navigation in _shape.Navigations.Select(entry.Navigation))
        {
            bool wasLoaded = _loadedNavigations.Contains(navigation.Metadata);
            if (wasLoaded || navigation.Metadata.IsCollection || navigation.CurrentValue is null)
                navigation.IsLoaded = wasLoaded;
        }

        return entry;
    }

    private static INavigationBase[] FindLoaded(EntityEntry entry, INavigationBase[] navigations) =>
        Array.FindAll(navigations, navigation => entry.Navigation(navigation).IsLoaded);

    /// <summary>Caches the members of an entity type, which the model would enumerate on each call.</summary>
    private sealed class Shape(IEntityType type)
    {
        internal IProperty[] Properties { get; } = [.. type.GetFlattenedProperties()];

        internal INavigationBase[] Navigations { get; } = [.. type.GetNavigations(), .. type.GetSkipNavigations()];

        internal bool HasComplexCollections { get; } = type.GetComplexProperties().Any(part => part.IsCollection);

        internal bool NeedsDetection { get; } = type.GetSkipNavigations().Any()
            || type.GetNavigations().Any(each => !each.IsOnDependent || each.FieldInfo is null)
            || type.GetComplexProperties().Any(part => part.IsCollection);

        /// <summary>The properties that can have a temporary value.</summary>
        internal IProperty[] Keys { get; } = [.. type.GetProperties().Where(one => one.IsKey() || one.IsForeignKey())];

        /// <summary>The properties that can change while the entity's fields stay the same.</summary>
        internal IProperty[] OutsideFields { get; } = [.. type.GetFlattenedProperties().Where(one => !IsInField(one))];

        private static bool IsInField(IProperty property) =>
            property is { FieldInfo.FieldType: var field, DeclaringType: IEntityType }
            && property.GetPropertyAccessMode() is PropertyAccessMode.PreferField or PropertyAccessMode.Field
            && (Nullable.GetUnderlyingType(field) ?? field) is var value
            && (value.IsEnum || value == typeof(string)
                || (value is { IsValueType: true, IsGenericType: false } && value.Assembly == typeof(object).Assembly));
    }

    private readonly record struct Value(
        IProperty Property, object? Current, object? Original, bool IsTemporary, bool IsModified, bool IsInTracker);
}
