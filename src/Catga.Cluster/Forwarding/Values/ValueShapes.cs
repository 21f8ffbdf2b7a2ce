using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding.Values;

/// <summary>Caches for each type which fields hold the values in its JSON.</summary>
internal sealed class ValueShapes(JsonSerializerOptions json)
{
    /// <summary>The only problem that forwarding would not reveal by failing.</summary>
    public const string Untyped = "has a value that is declared as object, so it arrives as a JsonElement. Declare it "
        + "as its actual type or as JsonElement.";

    private readonly ConcurrentDictionary<(Type, Type), ValueShape> _shapes = new();

    public bool RefusesCycles => json.ReferenceHandler is null;

    /// <summary>Describes how a value of the actual type is serialized in a member of the declared type.</summary>
    public ValueShape Of(Type declared, Type actual) =>
        _shapes.GetOrAdd((declared, actual), static (types, self) => self.Describe(types.Item1, types.Item2), this);

    private ValueShape Describe(Type declared, Type actual)
    {
        try
        {
            declared = Nullable.GetUnderlyingType(declared) ?? declared;
            return json.TryGetTypeInfo(declared, out JsonTypeInfo? contract)
                ? Describe(contract, actual)
                : new() { Problem = $"has the type {declared}, for which the JSON options have no metadata." };
        }
        catch (Exception failure) when (failure is InvalidOperationException or NotSupportedException)
        {
            return new() { Problem = $"cannot be sent as JSON. {failure.Message}" };
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            return new(); // An attribute's assembly may be missing, which must not break a working program.
        }
    }

    private ValueShape Describe(JsonTypeInfo contract, Type actual)
    {
        if (contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly)
            return new();
        if (contract.Type == typeof(object) && actual != typeof(JsonElement))
            return new() { Problem = Untyped };
        if (Array.Exists([typeof(Stream), typeof(Delegate), typeof(MemberInfo), typeof(Task)], actual.IsAssignableTo))
            return new() { Problem = $"is a {contract.Type.Name}, which cannot be sent as JSON." };
        if (RoundTripValidator.FindRefusal(contract, actual) is { } refusal)
            return new() { Problem = $"cannot be sent as JSON. {refusal}" };
        if (contract.PolymorphismOptions is not null && actual != contract.Type)
            return Of(actual, actual);
        return contract.Kind switch
        {
            JsonTypeInfoKind.Object => DescribeObject(contract),
            JsonTypeInfoKind.None => new(),
            _ => BackingFieldAccessor.IsInMemory(actual) ? new() { ItemType = contract.ElementType } : new(),
        };
    }

    private static ValueShape DescribeObject(JsonTypeInfo contract)
    {
        List<SentMember> sent = [];
        foreach (JsonPropertyInfo member in contract.Properties)
        {
            string name = (member.AttributeProvider as MemberInfo)?.Name ?? member.Name;
            if (member is { Get: not null, CustomConverter: null, IsExtensionData: false }
                && new BackingFieldAccessor(member.AttributeProvider).Field is { } field)
            {
                sent.Add(new($"{contract.Type.Name}.{name}", member.Name.Length, member.PropertyType, field));
            }
        }

        return new() { SentMembers = [.. sent] };
    }
}

/// <summary>How a type is serialized to JSON. A value without members and items is not inspected further.</summary>
internal sealed record ValueShape
{
    /// <summary>Why such a value would not arrive intact, as a sentence without a subject; null if it would.</summary>
    public string? Problem { get; init; }

    public SentMember[] SentMembers { get; init; } = [];

    /// <summary>The declared type of the items, if the value is a collection that is safe to read.</summary>
    public Type? ItemType { get; init; }
}

internal sealed record SentMember(string Name, int NameBytes, Type Type, FieldInfo Field);
