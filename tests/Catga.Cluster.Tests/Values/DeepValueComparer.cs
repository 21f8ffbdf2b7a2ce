using System.Collections;
using System.Reflection;

namespace Catga.Cluster.Tests.Values;

/// <summary>Compares two values by the content of their fields, without the serializer.</summary>
internal static class DeepValueComparer
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    internal static bool Is(object? one, object? other)
    {
        if (one is null || other is null)
            return one is null && other is null;
        if (one is IDictionary entries && other is IDictionary others)
        {
            return entries.Count == others.Count && entries.Keys.Cast<object>().All(
                key => others.Contains(key) && Is(entries[key], others[key]));
        }

        // An array that is declared as a list arrives as a list.
        if (one is IEnumerable and not string && other is IEnumerable)
        {
            object?[] items = [.. ((IEnumerable)one).Cast<object?>()];
            object?[] copies = [.. ((IEnumerable)other).Cast<object?>()];
            return items.Length == copies.Length && items.Zip(copies).All(pair => Is(pair.First, pair.Second));
        }

        Type type = one.GetType();
        if (type != other.GetType())
            return false;
        if (one is DateTime time)
            return time == (DateTime)other && time.Kind == ((DateTime)other).Kind;
        if (one is DateTimeOffset moment)
            return moment.EqualsExact((DateTimeOffset)other);
        if (type.Namespace!.StartsWith("System", StringComparison.Ordinal) && !type.IsGenericType)
            return one.Equals(other) && one.ToString() == other.ToString();
        return FieldsOf(type).All(field => Is(field.GetValue(one), field.GetValue(other)));
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        type.BaseType is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));
}
