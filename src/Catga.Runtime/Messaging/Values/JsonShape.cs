using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging.Values;

/// <summary>Describes the JSON of a type in this release. Types can contain themselves, so parts are lazy.</summary>
internal sealed class JsonShape
{
    private const int MaxReachableTypes = 1_000;

    private readonly ConcurrentDictionary<JsonTypeInfo, JsonShape?> _shapes;
    private readonly Lazy<JsonShape?> _items;
    private readonly Lazy<object?> _sample;
    private readonly Lazy<bool> _hasEnums;
    private readonly Lazy<bool> _hasNotes;

    private JsonShape(JsonTypeInfo contract, ConcurrentDictionary<JsonTypeInfo, JsonShape?> shapes)
    {
        (Contract, _shapes, Union) = (contract, shapes, UnionConverter.Of(contract));
        Members = [.. contract.Properties
            .Where(each => !each.IsExtensionData && !IsIgnored(each)).Select(each => new JsonMember(each, this))];
        HasExtensionData = contract.Properties.Any(each => each.IsExtensionData);
        _items = new(() => contract.ElementType is { } item ? Find(item) : null);
        _sample = new(CreateSample);
        _hasEnums = new(() => Reaches(shape => shape.Contract.Type.IsEnum, []));
        _hasNotes = new(() => _hasEnums.Value || Reaches(shape => shape.Members.Any(each => each.NeedsNote), []));
    }

    internal JsonTypeInfo Contract { get; }

    /// <summary>The kind of the JSON. A union is a dictionary with one entry, whose key selects the type.</summary>
    internal JsonTypeInfoKind Kind => Union is null ? Contract.Kind : JsonTypeInfoKind.Dictionary;

    internal UnionConverter? Union { get; }

    internal JsonMember[] Members { get; }

    internal bool HasExtensionData { get; }

    /// <summary>The shape of a collection's items; null if they need no comparison.</summary>
    internal JsonShape? Items => _items.Value;

    /// <summary>An object whose properties have their initial values; null if none can be created.</summary>
    internal object? Sample => _sample.Value;

    /// <summary>The name of the member that selects a derived type; null if there are no derived types.</summary>
    internal string? Discriminator => Contract.PolymorphismOptions?.TypeDiscriminatorPropertyName;

    /// <summary>
    /// Returns null for a type that needs no comparison, or that a converter of the application reads.
    /// </summary>
    internal static JsonShape? Of(JsonTypeInfo contract, ConcurrentDictionary<JsonTypeInfo, JsonShape?> shapes) =>
        shapes.GetOrAdd(contract, Create, shapes);

    /// <summary>Whether a value can need <see cref="ValueNotes"/>. Only messages need more than enum names.</summary>
    internal bool HasNotes(ValueRole role) => role == ValueRole.Message ? _hasNotes.Value : _hasEnums.Value;

    internal JsonShape? Find(Type type) =>
        Contract.Options.TryGetTypeInfo(type, out JsonTypeInfo? contract) ? Of(contract, _shapes) : null;

    /// <summary>Returns the shape of a dictionary's entry, or of a union's case.</summary>
    internal JsonShape? FindEntry(string key) => Union?.Find(key) is { } found ? Find(found.Type) : Items;

    /// <summary>Returns the index of the member with a name, or -1.</summary>
    internal int IndexOf(string name)
    {
        StringComparison comparison = Contract.Options.PropertyNameCaseInsensitive
            ? StringComparison.OrdinalIgnoreCase
            : StringComparison.Ordinal;
        return Array.FindIndex(Members, member => member.Name.Equals(name, comparison));
    }

    /// <summary>Finds the type that a discriminator names; null if this release has none.</summary>
    internal JsonShape? FindDerived(string discriminator) => Contract.PolymorphismOptions!.DerivedTypes
        .Where(derived => Convert.ToString(derived.TypeDiscriminator, CultureInfo.InvariantCulture) == discriminator)
        .Select(derived => Find(derived.DerivedType))
        .FirstOrDefault();

    /// <summary>Whether a name belongs to the serializer, and not to a member.</summary>
    internal bool IsMetadata(string name) => name == Discriminator || name is "$id" or "$ref" or "$type";

    private static JsonShape? Create(JsonTypeInfo contract, ConcurrentDictionary<JsonTypeInfo, JsonShape?> shapes)
    {
        Type type = contract.Type;
        if (UnionConverter.Of(contract) is not null)
            return new(contract, shapes);

        // Catga keeps its own types compatible. Its generic types contain those of the application.
        if (contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly
            || (!type.IsGenericType && CatgaPackages.Contain(type)))
        {
            return null;
        }

        if (Nullable.GetUnderlyingType(type) is { } underlying)
            return contract.Options.TryGetTypeInfo(underlying, out JsonTypeInfo? inner) ? Of(inner, shapes) : null;
        return contract.Kind != JsonTypeInfoKind.None || type == typeof(DateTime) || IsNumberedEnum(contract)
            || type == typeof(float) || type == typeof(double)
            ? new(contract, shapes)
            : null;
    }

    private static bool IsIgnored(JsonPropertyInfo member) => member is { Get: null, Set: null };

    private static bool IsNumberedEnum(JsonTypeInfo contract) =>
        contract.Type.IsEnum && !BackingFieldAccessor.IsOfTheFramework(contract.Type)
        && JsonSerializer.SerializeToElement(
            Enum.ToObject(contract.Type, Enum.GetValuesAsUnderlyingType(contract.Type).Cast<object>().LastOrDefault(0)),
            contract).ValueKind == JsonValueKind.Number;

    private bool Reaches(Predicate<JsonShape> matches, HashSet<JsonShape> visited) =>
        visited.Add(this) && (visited.Count > MaxReachableTypes || matches(this)
            || Members.Select(member => member.Content).Append(Items)
                .Concat(Contract.PolymorphismOptions?.DerivedTypes.Select(each => Find(each.DerivedType)) ?? [])
                .Concat(Union?.Cases.Select(each => Find(each.Type)) ?? [])
                .Any(part => part?.Reaches(matches, visited) == true));

    [SuppressMessage("Design", "CA1031", Justification = "The application's constructor can reject empty arguments.")]
    private object? CreateSample()
    {
        try
        {
            return Contract.CreateObject?.Invoke()
                ?? (Contract.ConstructorAttributeProvider is ConstructorInfo constructor
                    ? constructor.Invoke(new object?[constructor.GetParameters().Length])
                    : null);
        }
        catch (Exception)
        {
            return null;
        }
    }
}
