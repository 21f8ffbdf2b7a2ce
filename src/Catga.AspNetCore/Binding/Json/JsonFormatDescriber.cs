using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Catga.AspNetCore.Binding;

/// <summary>Describes the JSON that the application's serializer accepts at a path of a body.</summary>
/// <remarks>
/// The exception handler also uses this class with Native AOT, so it reads only JSON contracts. It never writes with a
/// converter of the application, whose output can be a signed or encrypted value that the server would accept.
/// </remarks>
internal static partial class JsonFormatDescriber
{
    private const string AnyObject = "a JSON object";

    [GeneratedRegex(
        @"\.(?<name>[^.\[]*)|\['(?<name>.*?)'\]|\[[0-9]+\]", RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Step { get; }

    /// <summary>Splits a path such as <c>.lines[0].count</c> into names. An array index becomes null.</summary>
    internal static string?[] StepsOf(string path) =>
        [.. Step.Matches(path).Select(step => step.Groups["name"] is { Success: true } name ? name.Value : null)];

    /// <summary>Describes the value at a path. Returns null if the contract does not determine its format.</summary>
    internal static string? Describe(JsonTypeInfo root, params string?[] steps)
    {
        JsonTypeInfo[] parents = steps.Length == 0 ? [] : Find(root, steps[..^1]);
        if (parents is [{ PolymorphismOptions: { } derived }] && steps[^1] == derived.TypeDiscriminatorPropertyName)
            return DescribeDiscriminator(derived, root.Options);

        // Derived types can have members with the same name and different types, so require one description.
        if (Find(root, steps).Select(type => DescribeType(type, describesItems: true)).Distinct().ToArray()
            is not [var value])
        {
            return null;
        }

        // The path is the same whether the key or the value of a dictionary is invalid.
        return parents is [{ KeyType: { } key }] && key != typeof(string)
            ? $"{value}, and its key must be {DescribeKey(key, root.Options)}"
            : value;
    }

    /// <summary>Describes a whole body.</summary>
    internal static string DescribeBody(JsonTypeInfo? root) =>
        root is null or { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
            ? AnyObject
            : DescribeType(Unwrap(root), describesItems: true);

    /// <summary>Lists the valid names if the last step is a name that its object rejects; otherwise, null.</summary>
    internal static string[]? FindValidNames(JsonTypeInfo root, string?[] steps) =>
        steps is [.., not null] && Find(root, steps).Length == 0
        && Find(root, steps[..^1]) is [{ Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } parent]
        && (parent.UnmappedMemberHandling ?? parent.Options.UnmappedMemberHandling)
            == JsonUnmappedMemberHandling.Disallow
            ? NamesOf(parent)
            : null;

    /// <summary>Lists the members that a body can set, unless derived types disagree about their types.</summary>
    internal static Dictionary<string, JsonTypeInfo> MemberTypesOf(JsonTypeInfo type) => (
        from name in SelfAndDerived(type).SelectMany(NamesOf).Distinct(ComparerOf(type))
        let found = PartsOf(type, name).DistinctBy(Unwrap).ToArray()
        where found.Length == 1
        select (name, found[0])).ToDictionary(ComparerOf(type));

    private static JsonTypeInfo[] Find(JsonTypeInfo root, string?[] steps) => steps.Aggregate(
        (JsonTypeInfo[])[Unwrap(root)],
        (types, step) => [.. types.SelectMany(type => PartsOf(type, step)).Select(Unwrap).Distinct()]);

    private static IEnumerable<JsonTypeInfo> PartsOf(JsonTypeInfo type, string? name)
    {
        if (type.Kind == (name is null ? JsonTypeInfoKind.Enumerable : JsonTypeInfoKind.Dictionary))
            return [type.Options.GetTypeInfo(type.ElementType!)];

        return SelfAndDerived(type)
            .SelectMany(MembersOf)
            .Where(property => ComparerOf(type).Equals(property.Name, name))
            .Select(TypeOf)
            .OfType<JsonTypeInfo>();
    }

    private static IEnumerable<JsonTypeInfo> SelfAndDerived(JsonTypeInfo type) =>
        (type.PolymorphismOptions?.DerivedTypes ?? [])
            .Select(derived => type.Options.GetTypeInfo(derived.DerivedType))
            .Prepend(type);

    private static StringComparer ComparerOf(JsonTypeInfo type) =>
        type.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    private static JsonTypeInfo? TypeOf(JsonPropertyInfo property)
    {
        JsonSerializerOptions options = property.Options;
        if (ConverterOf(property) is { } converter)
        {
            options = new(options);
            options.Converters.Insert(0, converter);
        }

        return options.TryGetTypeInfo(property.PropertyType, out JsonTypeInfo? type) ? type : null;
    }

    // A built-in wrapper hides the converter of a nullable enum, which decides whether its values can be listed.
    private static JsonConverter? ConverterOf(JsonPropertyInfo property) =>
        property.CustomConverter is { } wrapper && IsBuiltIn(wrapper)
        && Nullable.GetUnderlyingType(property.PropertyType) is { IsEnum: true }
        && (property.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonConverterAttribute>(inherit: false)
            is { ConverterType: { } declared }
            ? (JsonConverter?)Activator.CreateInstance(declared)
            : property.CustomConverter;

    internal static bool IsBuiltIn(JsonConverter converter) =>
        converter.GetType().Assembly == typeof(JsonConverter).Assembly;

    // An ignored property has neither accessor.
    private static IEnumerable<JsonPropertyInfo> MembersOf(JsonTypeInfo type) =>
        type.Properties.Where(property => !property.IsExtensionData && (property.Get ?? (object?)property.Set) != null);

    private static string[] NamesOf(JsonTypeInfo type) =>
    [
        .. MembersOf(type).Where(property => property.Set is not null || property.AssociatedParameter is not null)
            .Select(property => property.Name),
    ];

    internal static JsonTypeInfo Unwrap(JsonTypeInfo type) =>
        Nullable.GetUnderlyingType(type.Type) is { } underlying && !HasCustomConverter(type)
            ? type.Options.GetTypeInfo(underlying)
            : type;

    // System.Text.Json wraps the converter of a nullable property in a built-in converter.
    private static bool HasCustomConverter(JsonTypeInfo type) =>
        !IsBuiltIn(type.Converter) || type.Options.Converters.Any(converter => converter.CanConvert(type.Type));

    private static string DescribeType(JsonTypeInfo type, bool describesItems) => type switch
    {
        { Kind: JsonTypeInfoKind.None } => DescribeValue(type),
        { Kind: JsonTypeInfoKind.Union } => ValueFormat.DescribeUnknown(type.Type),
        { Kind: JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary } =>
            (type.KeyType is null ? "a JSON array" : AnyObject) + (describesItems
                ? " in which each value is "
                    + DescribeType(Unwrap(type.Options.GetTypeInfo(type.ElementType!)), describesItems: false)
                : ""),
        { PolymorphismOptions: { } derived } =>
            $"{AnyObject} whose {derived.TypeDiscriminatorPropertyName} is "
            + DescribeDiscriminator(derived, type.Options),
        { Type.IsAbstract: true, CreateObject: null } => "omitted, because the server cannot read its type from JSON",
        _ => NamesOf(type) is [_, ..] names ? $"{AnyObject} with the members {ValueFormat.List(names)}" : AnyObject,
    };

    private static string DescribeDiscriminator(JsonPolymorphismOptions derived, JsonSerializerOptions options) =>
        "one of " + ValueFormat.List([.. derived.DerivedTypes.Select(each => each.TypeDiscriminator).OfType<object>()
            .Select(name => name is string ? $"\"{name}\"" : FormattableString.Invariant($"{name}"))])
        + (options.AllowOutOfOrderMetadataProperties ? "" : ", as the first member");

    private static string DescribeKey(Type key, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(key, out JsonTypeInfo? type) && !HasCustomConverter(type)
            ? ValueFormat.DescribeText(key)
            : ValueFormat.DescribeUnknown(key);

    private static string DescribeValue(JsonTypeInfo contract)
    {
        Type type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        if (contract.Type.IsEnum && IsBuiltIn(contract.Converter))
        {
            return ValueFormat.DescribeEnum(type, value => Write(value, contract) switch
            {
                ['-' or (>= '0' and <= '9'), ..] number => $"{number} ({value})",
                var other => other,
            });
        }

        if (HasCustomConverter(contract))
            return ValueFormat.DescribeUnknown(type);

        var format = ValueFormat.Of(type);
        return format switch
        {
            null => type == typeof(bool) ? "true or false, without quotes" : ValueFormat.DescribeUnknown(type),
            { IsNumber: false } => $"{format.Description}, such as \"{format.Example}\"",
            _ when contract.Options.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString) =>
                $"{format.Description}, such as {format.Example}",
            _ => $"{format.Description}, such as {format.Example}, without quotes",
        };
    }

    /// <summary>Writes an enum value with a built-in converter. Returns null unless it can be read back.</summary>
    private static string? Write(object value, JsonTypeInfo contract)
    {
        try
        {
            string json = JsonSerializer.Serialize(value, contract);
            return JsonSerializer.Deserialize(json, contract) is null ? null : json;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // A naming policy of the application can throw anything, so give no description.
            return null;
        }
    }
}
