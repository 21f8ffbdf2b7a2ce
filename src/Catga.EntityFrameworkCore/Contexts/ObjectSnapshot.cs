using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The fields of an entity or of a complex value, and the items of the collections in these fields.</summary>
/// <remarks>The model does not show all that a handler changes. A list of domain events is not mapped.</remarks>
internal sealed class ObjectSnapshot
{
    private readonly object _target;
    private readonly FieldComparer _comparer;
    private readonly FieldInfo[] _fields;
    private readonly object?[] _values;
    private readonly (IEnumerable Collection, object?[] Items)[] _collections;
    private readonly ObjectSnapshot[] _parts;
    private object?[]? _valuesAfterFailure;

    internal ObjectSnapshot(object target, ITypeBase type)
    {
        _target = target;
        _comparer = type.GetOrAddRuntimeAnnotationValue(
            "Catga:Fields", static each => new FieldComparer(FieldsOf(each!.ClrType)), type);
        _fields = _comparer.Fields;
        _values = new object?[_fields.Length];
        for (int index = 0; index < _fields.Length; index++)
            _values[index] = _fields[index].GetValue(target);
        _collections = Array.Exists(_values, static value => value is IEnumerable and not (string or Array))
            ? CopyCollections(_values)
            : [];
        _parts = type.GetComplexProperties().Any() ? CopyParts(target, type) : [];
    }

    /// <summary>Copies the items of a collection. Returns null if it cannot be read.</summary>
    internal static object?[]? ItemsOf(IEnumerable collection)
    {
        try
        {
            return [.. collection];
        }
        catch (Exception failure) when (failure is InvalidOperationException or NullReferenceException)
        {
            // It is the default value of a struct, such as ImmutableArray, or another thread changes it.
            return null;
        }
    }

    /// <summary>Whether the fields have the same bits and references, and the collections the same items.</summary>
    internal bool IsCurrent() => _comparer.AreSame(_target, _values)
        && Array.TrueForAll(
            _collections,
            static each => ItemsOf(each.Collection) is { } now && now.Length == each.Items.Length
                && now.Zip(each.Items, RuntimeHelpers.Equals).All(isSame => isSame))
        && Array.TrueForAll(_parts, static part => part.IsCurrent());

    /// <summary>Makes <see cref="Restore"/> skip the fields that change from now on.</summary>
    internal void RecordFailure() => _valuesAfterFailure = Array.ConvertAll(_fields, field => field.GetValue(_target));

    internal void Restore()
    {
        for (int index = 0; index < _fields.Length; index++)
        {
            if (_valuesAfterFailure is null || Equals(_valuesAfterFailure[index], _fields[index].GetValue(_target)))
                _fields[index].SetValue(_target, _values[index]);
        }

        RestoreCollections();
        Array.ForEach(_parts, static part => part.Restore());
    }

    internal void RestoreCollections()
    {
        foreach ((IEnumerable collection, object?[] items) in _collections)
        {
            // The caller may be enumerating a collection that has not changed, so leave it alone.
            if (collection.Cast<object?>().SequenceEqual(items))
                continue;

            Type contract = FindInterface(collection)!;
            if (contract.GetProperty(nameof(IList.IsReadOnly))!.GetValue(collection) is true)
                continue;

            contract.GetMethod(nameof(IList.Clear))!.Invoke(collection, []);
            foreach (object? item in items)
                contract.GetMethod(nameof(IList.Add))!.Invoke(collection, [item]);
        }
    }

    private static (IEnumerable, object?[])[] CopyCollections(object?[] values) =>
    [
        .. from collection in values.OfType<IEnumerable>()
           where collection is not (string or Array or IList { IsReadOnly: true })
               && FindInterface(collection) is not null
           let items = ItemsOf(collection)
           where items is not null
           select (collection, items),
    ];

    private static ObjectSnapshot[] CopyParts(object target, ITypeBase type) =>
    [
        .. from property in type.GetComplexProperties()
           let value = property.FieldInfo?.GetValue(target)
           from part in property.IsCollection && value is IEnumerable items ? items.Cast<object?>() : [value]
           where part is not null
           select new ObjectSnapshot(part, property.ComplexType),
    ];

    private static Type? FindInterface(IEnumerable collection) => Array.Find(
        collection.GetType().GetInterfaces(),
        static each => each.IsGenericType && each.GetGenericTypeDefinition() == typeof(ICollection<>));

    // Events and lazy loaders belong to the change tracker, and the fields of a dictionary to the runtime.
    internal static FieldInfo[] FieldsOf(Type? type) => type is null || type.Assembly == typeof(object).Assembly
        ? []
        :
        [
            .. type.GetFields(
                    BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
                .Where(static field => !field.FieldType.IsAssignableTo(typeof(Delegate))
                    && field.FieldType != typeof(ILazyLoader)),
            .. FieldsOf(type.BaseType),
        ];
}
