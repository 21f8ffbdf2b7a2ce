using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.AspNetCore.Binding;

/// <summary>Finds the settable <c>[JsonIgnore]</c> members that have a value, at any depth of a command.</summary>
/// <remarks>It reads only fields and in-memory collections, so it calls no getter of the application.</remarks>
internal sealed class IgnoredValueFinder(JsonSerializerOptions json, Func<MemberInfo, bool> isExempt)
{
    private const int MaxDepth = 64;

    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();

    internal HashSet<MemberInfo> FindIn(object? command)
    {
        HashSet<MemberInfo> found = [];
        Visit(command, new(ReferenceEqualityComparer.Instance), found, depth: 0);
        return found;
    }

    /// <summary>Whether no converter and no code in the types of a command can restore a member.</summary>
    internal bool ArrivesEmpty(MemberInfo member, Type command)
    {
        HashSet<Type> types = [];
        return !UsesCustomConverter(command, types)
            && !types.Append(member.ReflectedType!).Any(new MemberAssignmentFinder(member).IsAssignedIn);
    }

    private bool UsesCustomConverter(Type? type, HashSet<Type> visited) =>
        type is not null && visited.Add(type) && ContractOf(Nullable.GetUnderlyingType(type) ?? type) is { } contract
        && (IsCustom(contract.Converter)
            || UsesCustomConverter(contract.KeyType, visited) || UsesCustomConverter(contract.ElementType, visited)
            || (contract.PolymorphismOptions?.DerivedTypes ?? [])
                .Any(derived => UsesCustomConverter(derived.DerivedType, visited))
            || contract.Properties.Any(member => member.Get is not null
                && (member.CustomConverter is not null || UsesCustomConverter(member.PropertyType, visited))));

    private static bool IsCustom(JsonConverter converter) =>
        converter.GetType().Assembly != typeof(JsonConverter).Assembly
        && converter.GetType().Assembly != typeof(MessageSerializer).Assembly;

    private void Visit(object? value, HashSet<object> visited, HashSet<MemberInfo> found, int depth)
    {
        if (value is null || depth > MaxDepth)
            return;

        Shape shape = _shapes.GetOrAdd(value.GetType(), static (type, self) => self.Describe(type), this);
        if (shape is { Ignored: [], Nested: [], HasItems: false } || !visited.Add(value))
            return;

        // A reference to a parent must be ignored, because JSON cannot have a cycle.
        foreach ((MemberInfo member, FieldInfo field) in shape.Ignored)
        {
            if (field.GetValue(value) is { } held && !IsEmpty(held, field.FieldType) && !visited.Contains(held))
                found.Add(member);
        }

        foreach (FieldInfo field in shape.Nested)
            Visit(field.GetValue(value), visited, found, depth + 1);
        if (shape.HasItems && value is IEnumerable items)
        {
            foreach (object? item in items is IDictionary dictionary ? dictionary.Values : items)
                Visit(item, visited, found, depth + 1);
        }
    }

    private static bool IsEmpty(object value, Type declared) => declared.IsValueType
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
        if (ContractOf(type) is not { Kind: JsonTypeInfoKind.Object } contract)
            return new([], [], HasItems: false);

        IEnumerable<(MemberInfo, FieldInfo)> ignored =
            from member in type.GetMembers(BindingFlags.Public | BindingFlags.Instance)
            where UnserializedMemberDetector.IsIgnoredInput(member) && !isExempt(member)
            let storage = new BackingFieldAccessor(member).Field
            where storage is not null
            select (member, storage);
        IEnumerable<FieldInfo> nested = contract.Properties
            .Where(member => member is { Get: not null, CustomConverter: null } && CanHaveMembers(member.PropertyType))
            .Select(member => new BackingFieldAccessor(member.AttributeProvider).Field)
            .OfType<FieldInfo>();
        return new([.. ignored], [.. nested], HasItems: false);
    }

    private bool CanHaveMembers(Type type) =>
        ContractOf(Nullable.GetUnderlyingType(type) ?? type) is { Kind: not JsonTypeInfoKind.None };

    private JsonTypeInfo? ContractOf(Type type) => json.TryGetTypeInfo(type, out JsonTypeInfo? found) ? found : null;

    private sealed record Shape((MemberInfo Member, FieldInfo Field)[] Ignored, FieldInfo[] Nested, bool HasItems);
}
