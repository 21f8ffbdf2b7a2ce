namespace Catga.AspNetCore.Binding;

/// <summary>Recognizes the list and set types that can be bound from repeated fields.</summary>
internal static class ListTypes
{
    /// <summary>Finds the type of the items. Returns null if the type is not such a list.</summary>
    internal static Type? ItemOf(Type type)
    {
        if (type.IsArray)
            return type.GetArrayRank() == 1 ? type.GetElementType() : null;
        return type.GenericTypeArguments is [{ IsByRefLike: false } item] && ClassOf(type, item) is not null
            ? item
            : null;
    }

    internal static object Create(Type type, IReadOnlyList<object?> values)
    {
        Type item = ItemOf(type)!;
        var items = Array.CreateInstance(item, values.Count);
        for (int index = 0; index < values.Count; index++)
            items.SetValue(values[index], index);
        return type.IsInstanceOfType(items) ? items : Activator.CreateInstance(ClassOf(type, item)!, [items])!;
    }

    /// <summary>Whether a field matches a name, including the forms <c>sizes[]</c> and <c>sizes[0]</c>.</summary>
    internal static bool IsFieldOf(string field, string name) =>
        field.StartsWith(name, StringComparison.OrdinalIgnoreCase)
        && field.AsSpan(name.Length) is var rest
        && (rest.IsEmpty || (rest is ['[', .. var index, ']'] && !index.ContainsAnyExceptInRange('0', '9')));

    private static Type? ClassOf(Type type, Type item) => Array.Find(
        [item.MakeArrayType(), typeof(List<>).MakeGenericType(item), typeof(HashSet<>).MakeGenericType(item)],
        type.IsAssignableFrom);
}
