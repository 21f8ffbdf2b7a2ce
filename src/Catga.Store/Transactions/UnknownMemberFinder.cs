using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Store.Transactions;

/// <summary>Finds a member of stored JSON that a type lacks, without running converters or constructors.</summary>
internal sealed class UnknownMemberFinder(JsonSerializerOptions json)
{
    private const int MaxBufferedName = 64;

    private readonly ConcurrentDictionary<Type, Shape?> _shapes = [];

    /// <summary>Whether the contract of a type describes its content. That of a converter does not.</summary>
    internal bool CanInspect(Type type) => ShapeOf(type) is not null;

    /// <summary>Returns the possibly nested type that lacks the first unknown member which is not null.</summary>
    internal Type? FindOwner(Type type, ReadOnlySpan<byte> stored)
    {
        try
        {
            Utf8JsonReader reader = new(stored, new JsonReaderOptions { MaxDepth = json.MaxDepth });
            return reader.Read() ? FindInValue(ref reader, type) : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null; // Another serializer has written the value.
        }
    }

    private Type? FindInValue(ref Utf8JsonReader reader, Type? type)
    {
        if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
            return null;

        Shape? shape = type is null ? null : ShapeOf(type);
        if (shape is null)
        {
            reader.Skip();
            return null;
        }

        if (reader.TokenType == JsonTokenType.StartObject)
            return FindInObject(ref reader, shape);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (FindInValue(ref reader, shape.Contract.ElementType) is { } found)
                return found;
        }

        return null;
    }

    private Type? FindInObject(ref Utf8JsonReader reader, Shape declared)
    {
        Shape? shape = declared;
        Span<char> buffer = stackalloc char[MaxBufferedName];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            ReadOnlySpan<char> name =
                reader.ValueSpan.Length <= buffer.Length ? buffer[..reader.CopyString(buffer)] : reader.GetString();
            reader.Read();
            Type? memberType = null;
            if (declared.Contract.PolymorphismOptions is { } types
                && name.SequenceEqual(types.TypeDiscriminatorPropertyName))
            {
                shape = ShapeOf(FindDerived(ref reader, types) ?? declared.Contract.Type);
            }
            else if (shape?.KeepsMember(name, out memberType) == false && reader.TokenType != JsonTokenType.Null)
            {
                return shape.Contract.Type;
            }

            if (FindInValue(ref reader, memberType) is { } found)
                return found;
        }

        return null;
    }

    private static Type? FindDerived(ref Utf8JsonReader reader, JsonPolymorphismOptions types)
    {
        object? discriminator = reader.TokenType == JsonTokenType.Number && reader.TryGetInt32(out int number)
            ? number
            : reader.GetString();
        return types.DerivedTypes.FirstOrDefault(each => Equals(each.TypeDiscriminator, discriminator)).DerivedType;
    }

    private Shape? ShapeOf(Type type) => _shapes.GetOrAdd(type, CreateShape, json);

    private static Shape? CreateShape(Type type, JsonSerializerOptions options)
    {
        try
        {
            return options.GetTypeInfo(type) switch
            {
                { Kind: JsonTypeInfoKind.None } => null,
                { Kind: JsonTypeInfoKind.Object, ElementType: { } underlying } => CreateShape(underlying, options),

                // The JSON does not say which of these derived types it has.
                { PolymorphismOptions.DerivedTypes: var derived } when derived.Any(
                    each => each.TypeDiscriminator is null) => null,
                var contract => new Shape(contract),
            };
        }
        catch (Exception exception) when (exception is NotSupportedException or InvalidOperationException)
        {
            return null; // A generated context can lack the metadata of a type.
        }
    }

    private sealed class Shape
    {
        private readonly Dictionary<string, Type?> _members;
        private readonly bool _hasExtensionData;

        internal Shape(JsonTypeInfo contract)
        {
            Contract = contract;
            _members = new(contract.Options.PropertyNameCaseInsensitive
                ? StringComparer.OrdinalIgnoreCase
                : StringComparer.Ordinal);

            // A member with [JsonIgnore] has no accessors. One with only a setter reads an earlier name.
            foreach (JsonPropertyInfo member in contract.Properties)
            {
                if (member.IsExtensionData)
                    _hasExtensionData = true;
                else if (member.Get is not null || member.Set is not null)
                    _members[member.Name] = member.CustomConverter is null ? member.PropertyType : null;
            }
        }

        internal JsonTypeInfo Contract { get; }

        /// <summary>Whether the type has a place for a member. Its type is null if it cannot be inspected.</summary>
        internal bool KeepsMember(ReadOnlySpan<char> name, out Type? type)
        {
            if (Contract.Kind == JsonTypeInfoKind.Object)
            {
                return _members.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out type)
                    || _hasExtensionData || name is "$id" or "$ref" or "$type";
            }

            // A list with metadata is an object that has the items in "$values".
            type = Contract.Kind == JsonTypeInfoKind.Dictionary ? Contract.ElementType : Contract.Type;
            return true;
        }
    }
}
