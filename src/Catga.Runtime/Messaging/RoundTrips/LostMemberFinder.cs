using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Startup;

namespace Catga.Messaging;

/// <summary>Finds the settable members that have a value but are not in the JSON, at any depth of an object.</summary>
/// <remarks>
/// It reads only the fields and in-memory collections of a value, and calls getters only on a copy. It never throws,
/// because a check that only warns must not fail a command.
/// </remarks>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A trimmed member only gets no warning.")]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "A default value needs no constructor.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A trimmed member only gets no warning.")]
internal sealed class LostMemberFinder(JsonSerializerOptions json)
{
    private const int MaxDepth = 64;

    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();
    private readonly ConcurrentDictionary<(Type Root, bool WithIgnored), bool> _typesWithOmissions = new();

    /// <summary>Lists the members that the JSON omits although they have no <c>[JsonIgnore]</c>.</summary>
    internal static IEnumerable<OmittedMember> FindHidden(JsonTypeInfo contract)
    {
        // A public property that is computed, or has a custom accessor, may carry what a hidden member holds.
        if (contract.Properties.Any(member => member.Get is not null && RoundTripAnalysis.CanBeRead(member)
            && member.AttributeProvider is PropertyInfo { GetMethod: { } getter }
            && !getter.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)))
        {
            yield break;
        }

        HashSet<string> named =
            [.. contract.Properties.Select(member => (member.AttributeProvider as MemberInfo)?.Name ?? member.Name)];
        for (Type? type = contract.Type; type is not null && !BackingFieldAccessor.IsOfTheFramework(type);
            type = type.BaseType)
        {
            foreach (MemberInfo member in type.GetMembers(DeclaredMembers))
            {
                // A member that only its own type can set is internal state, such as a cache.
                bool isOpen = member is FieldInfo { IsInitOnly: false, IsPrivate: false, IsFamily: false }
                    or PropertyInfo { SetMethod: { IsPrivate: false, IsFamily: false } };
                if (isOpen && !named.Contains(member.Name) && !member.IsDefined(typeof(JsonIgnoreAttribute))
                    && new BackingFieldAccessor(member).Field is { } field)
                {
                    yield return new(member, field, IsIgnored: false);
                }
            }
        }
    }

    /// <summary>Whether a type, or any type that it declares, omits a member. Most types do not.</summary>
    internal bool CanLoseMembers(Type type, bool withIgnored) => _typesWithOmissions.GetOrAdd(
        (type, withIgnored), static (key, self) => Try(() => self.OmitsMembers(key.Root, key.WithIgnored, [])), this);

    internal HashSet<OmittedMember> FindIn(object? value, bool isCopy = false) => Try(() =>
    {
        HashSet<OmittedMember> found = [];
        Visit(value, new(ReferenceEqualityComparer.Instance), found, depth: 0, isCopy);
        return found;
    }) ?? [];

    /// <summary>
    /// Finds the omitted members that a copy has too, because a converter, a constructor or a getter fills them.
    /// </summary>
    /// <returns>Null if the value cannot be copied. Sending it then fails.</returns>
    internal HashSet<OmittedMember>? FindInCopy(object value) => Try(() =>
    {
        JsonTypeInfo contract = json.GetTypeInfo(value.GetType());
        byte[] text = JsonSerializer.SerializeToUtf8Bytes(value, contract);
        return FindIn(JsonSerializer.Deserialize(text, contract), isCopy: true);
    });

    private static T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A type can be unreadable, and another thread can change a collection.
            return default;
        }
    }

    private bool OmitsMembers(Type? type, bool withIgnored, HashSet<Type> visited) =>
        type is not null && visited.Add(type) && ContractOf(Nullable.GetUnderlyingType(type) ?? type) is { } contract
        && ((contract.Kind == JsonTypeInfoKind.Object
                && (withIgnored ? FindOmitted(contract) : FindHidden(contract)).Any())
            || contract.Properties.Where(member => member is { Get: not null, CustomConverter: null })
                .Select(Type? (member) => member.PropertyType).Append(contract.ElementType)
                .Concat((contract.PolymorphismOptions?.DerivedTypes ?? []).Select(each => each.DerivedType))
                .Concat((UnionConverter.Of(contract)?.Cases ?? []).Select(each => each.Type))
                .Any(part => OmitsMembers(part, withIgnored, visited)));

    private static IEnumerable<OmittedMember> FindOmitted(JsonTypeInfo contract) => FindHidden(contract).Concat(
        from member in contract.Type.GetMembers(BindingFlags.Public | BindingFlags.Instance)
        where UnserializedMemberDetector.IsIgnoredInput(member)
        let storage = new BackingFieldAccessor(member).Field
        where storage is not null
        select new OmittedMember(member, storage, IsIgnored: true));

    private void Visit(object? value, HashSet<object> visited, HashSet<OmittedMember> found, int depth, bool isCopy)
    {
        if (value is null || depth > MaxDepth)
            return;

        Shape shape = _shapes.GetOrAdd(value.GetType(), static (type, self) => self.Describe(type), this);
        if (shape is { Omitted: [], Nested: [], HasItems: false } || !visited.Add(value))
            return;

        // A reference to a parent must be ignored, because JSON cannot have a cycle.
        foreach (OmittedMember member in shape.Omitted)
        {
            object? held = isCopy && member.Member is PropertyInfo property
                ? Try(() => property.GetValue(value)) ?? member.Field.GetValue(value)
                : member.Field.GetValue(value);
            if (held is not null && !IsEmpty(held, member.Field) && !visited.Contains(held))
                found.Add(member);
        }

        foreach (FieldInfo field in shape.Nested)
            Visit(field.GetValue(value), visited, found, depth + 1, isCopy);
        if (shape.HasItems && value is IEnumerable items)
        {
            foreach (object? item in items is IDictionary dictionary ? dictionary.Values : items)
                Visit(item, visited, found, depth + 1, isCopy);
        }
    }

    private static bool IsEmpty(object value, FieldInfo field) => field.FieldType is { IsValueType: true } declared
        ? declared == value.GetType() && RuntimeHelpers.Equals(value, RuntimeHelpers.GetUninitializedObject(declared))
        : value is "" || (IsInMemory(value.GetType()) && value is ICollection { Count: 0 });

    // A wrapper such as ReadOnlyCollection<T> can call a lazy list of the application, so skip it.
    private static bool IsInMemory(Type type) =>
        BackingFieldAccessor.IsInMemory(type) && type.Namespace != "System.Collections.ObjectModel";

    private Shape Describe(Type type)
    {
        // Generated JSON metadata may lack the actual type of a collection.
        if (IsInMemory(type))
            return new([], [], HasItems: ContractOf(type)?.ElementType is not { } item || CanHaveMembers(item));
        if (type.IsDefined(typeof(UnionAttribute), inherit: false))
            return new([], type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic), HasItems: false);
        if (ContractOf(type) is not { Kind: JsonTypeInfoKind.Object } contract)
            return new([], [], HasItems: false);

        IEnumerable<FieldInfo> nested = contract.Properties
            .Where(member => member is { Get: not null, CustomConverter: null } && CanHaveMembers(member.PropertyType))
            .Select(member => new BackingFieldAccessor(member.AttributeProvider).Field)
            .OfType<FieldInfo>();
        return new([.. FindOmitted(contract)], [.. nested], HasItems: false);
    }

    private bool CanHaveMembers(Type type) =>
        ContractOf(Nullable.GetUnderlyingType(type) ?? type) is { } contract
        && (contract.Kind != JsonTypeInfoKind.None || UnionConverter.Of(contract) is not null);

    private JsonTypeInfo? ContractOf(Type type) => json.TryGetTypeInfo(type, out JsonTypeInfo? found) ? found : null;

    private sealed record Shape(OmittedMember[] Omitted, FieldInfo[] Nested, bool HasItems);
}

/// <summary>A member that other code can set, but that is not in the JSON.</summary>
/// <param name="Member">The property or field.</param>
/// <param name="Field">The field that holds its value.</param>
/// <param name="IsIgnored">Whether it has <c>[JsonIgnore]</c>. Otherwise it is hidden, such as an internal one.</param>
internal sealed record OmittedMember(MemberInfo Member, FieldInfo Field, bool IsIgnored)
{
    internal string Name => $"{TypeNames.Of(Member.DeclaringType!)}.{Member.Name}";
}
