using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Catga.Messaging;

/// <summary>Finds the field that contains the value of a member, and sets it.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "A member that was trimmed away is not restored.")]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A member that was trimmed away is not restored.")]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "A member that was trimmed away is not restored.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member that was trimmed away is not restored.")]
internal sealed class BackingFieldAccessor
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private readonly PropertyInfo? _property;

    internal BackingFieldAccessor(ICustomAttributeProvider? member)
    {
        Field = member as FieldInfo;
        if (member is not PropertyInfo { DeclaringType: { } type } property)
            return;

        // The setter of a base class is private there, so the property must come from that class.
        _property =
            type.GetProperty(property.Name, DeclaredMembers, binder: null, property.PropertyType, [], modifiers: null);
        Field = type.GetField(AutomaticField(property.Name), DeclaredMembers);
        IsCertain = Field is not null || _property?.SetMethod is not null;
        Field ??= FindNamedField(property, type);
    }

    internal string? Name => _property?.Name;

    /// <summary>The backing field, if its name identifies it.</summary>
    internal FieldInfo? Field { get; }

    /// <summary>Whether the member is an auto-property or has a setter, so its field is not just guessed.</summary>
    internal bool IsCertain { get; }

    /// <summary>Returns a method that sets the member; null when the member does not store its own value.</summary>
    internal Action<object, object?>? FindSetter()
    {
        if (_property is { SetMethod: not null } property)
        {
            return (target, value) => property.SetValue(
                target, value, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null);
        }

        return Field is not { } field
            ? null
            : (target, value) => field.SetValue(target, Convert(value, field.FieldType));
    }

    /// <summary>The fields of all objects of a type, also those of its base classes.</summary>
    internal static IEnumerable<FieldInfo> FieldsOf(Type type)
    {
        for (Type? each = type; each is not null; each = each.BaseType)
        {
            foreach (FieldInfo field in each.GetFields(DeclaredMembers))
                yield return field;
        }
    }

    /// <summary>Finds a public member that an application has added to a collection.</summary>
    internal static string? FindOwnMember(Type collection)
    {
        for (Type? each = collection; each is not null && !IsOfTheFramework(each); each = each.BaseType)
        {
            Type type = each;
            MemberInfo? own = type.GetMembers(DeclaredMembers).FirstOrDefault(member =>
                !member.IsDefined(typeof(JsonIgnoreAttribute))
                && (member is FieldInfo { IsPublic: true }
                    || (member is PropertyInfo { GetMethod.IsPublic: true }
                        && type.GetField(AutomaticField(member.Name), DeclaredMembers) is not null)));
            if (own is not null)
                return own.Name;
        }

        return null;
    }

    internal static bool IsOfTheFramework(Type type) =>
        type.Namespace is { } space && (space == "System" || space.StartsWith("System.", StringComparison.Ordinal));

    // Any other sequence may run a query, or may be enumerable only once.
    internal static bool IsInMemory(Type collection) =>
        collection.IsArray
        || collection.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal)
        || (collection.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true
            && !collection.IsNested);

    private static string AutomaticField(string property) => $"<{property}>k__BackingField";

    private static FieldInfo? FindNamedField(PropertyInfo property, Type type)
    {
        string name = char.ToLowerInvariant(property.Name[0]) + property.Name[1..];
        string[] names = [$"_{name}", name, $"m_{name}", $"_{property.Name}", $"<{name}>P"];
        return names.Select(each => type.GetField(each, DeclaredMembers))
            .FirstOrDefault(field => field is not null && CanHold(field.FieldType, property.PropertyType));
    }

    // A list that a property shows as IReadOnlyList<T> is read from JSON as another collection of the same items.
    private static bool CanHold(Type field, Type value) =>
        field.IsAssignableFrom(value)
        || (value.IsInterface && value.IsAssignableFrom(field) && field.GetConstructors().Any(constructor =>
            constructor.GetParameters() is [{ ParameterType: var items }] && items.IsAssignableFrom(value)));

    private static object? Convert(object? value, Type type) =>
        value is null || type.IsInstanceOfType(value) ? value : Activator.CreateInstance(type, value);
}
