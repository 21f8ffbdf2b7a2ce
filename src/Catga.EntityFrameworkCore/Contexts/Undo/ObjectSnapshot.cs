using System.Collections;
using System.Diagnostics.CodeAnalysis;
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
    private readonly object _copy;
    private readonly Shape _shape;
    private readonly (IEnumerable Collection, object?[] Items)[] _collections;
    private readonly ObjectSnapshot[] _parts;
    private object? _copyAfterFailure;

    internal ObjectSnapshot(object target, ITypeBase type)
    {
        _target = target;
        _shape = type.GetOrAddRuntimeAnnotationValue("Catga:Fields", static each => new Shape(each!), type);
        _copy = Copy(target);
        _collections = _shape.Containers.Length > 0 ? CopyCollections(target, _shape.Containers) : [];
        _parts = _shape.HasParts ? CopyParts(target, type) : [];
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
    internal bool IsCurrent() => _shape.Comparer.AreSame(_target, _copy)
        && Array.TrueForAll(
            _collections,
            static each => ItemsOf(each.Collection) is { } now && now.Length == each.Items.Length
                && now.Zip(each.Items, RuntimeHelpers.Equals).All(isSame => isSame))
        && Array.TrueForAll(_parts, static part => part.IsCurrent());

    /// <summary>Makes <see cref="Restore"/> skip the fields that change from now on.</summary>
    internal void RecordFailure() => _copyAfterFailure = Copy(_target);

    internal void Restore()
    {
        foreach (FieldInfo field in _shape.Fields)
        {
            if (_copyAfterFailure is null || Equals(field.GetValue(_copyAfterFailure), field.GetValue(_target)))
                field.SetValue(_target, field.GetValue(_copy));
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

    [SuppressMessage("Usage", "CA1816", Justification = "The finalizer of a copy would release what the entity uses.")]
    private static object Copy(object target)
    {
        object copy = Clone(target);
        GC.SuppressFinalize(copy);
        return copy;

        [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
        static extern object Clone(object target);
    }

    private static (IEnumerable, object?[])[] CopyCollections(object target, FieldInfo[] fields) =>
    [
        .. from collection in fields.Select(field => field.GetValue(target)).OfType<IEnumerable>()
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

    /// <summary>Caches what reflection and the model know about a type.</summary>
    private sealed class Shape
    {
        internal Shape(ITypeBase type)
        {
            Fields = FieldsOf(type.ClrType);
            Comparer = new(Fields);
            Containers = Array.FindAll(Fields, static field =>
                (Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType) is { IsArray: false } value
                && value != typeof(string) && (!value.IsSealed || value.IsAssignableTo(typeof(IEnumerable))));
            HasParts = type.GetComplexProperties().Any();
        }

        internal FieldInfo[] Fields { get; }

        internal FieldComparer Comparer { get; }

        /// <summary>The fields that can hold a collection.</summary>
        internal FieldInfo[] Containers { get; }

        internal bool HasParts { get; }
    }
}
