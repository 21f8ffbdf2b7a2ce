using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding;

/// <summary>Copies the values of an exception: each one whole, or not at all.</summary>
/// <remarks>
/// A value is copied as JSON if JSON can create it. Otherwise, a small object from the exception's own assembly is
/// copied field by field, such as the errors of a <c>SqlException</c>. A database context is neither.
/// </remarks>
/// <param name="json">The application's options for the values.</param>
[UnconditionalSuppressMessage("Trimming", "IL2057", Justification = Preserved)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = Preserved)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Preserved)]
internal sealed class FieldCopier(JsonSerializerOptions json)
{
    private const string Preserved = "The generator preserves the fields of the application's exceptions.";
    private const int MaxDepth = 3;
    private const int MaxValueBytes = 1024 * 1024;

    public static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null || type == typeof(Exception)
        ? []
        : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
            | BindingFlags.DeclaredOnly).Concat(FieldsOf(type.BaseType));

    public static string NameOf(FieldInfo field) => $"{field.DeclaringType}.{field.Name}";

    public static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";

    [SuppressMessage(
        "ApiDesign",
        "RS0030",
        Justification = "The name is in a node's signed response, and each caller limits the types that it creates.")]
    public static Type? FindType(string name) => Type.GetType(name, throwOnError: false);

    public static object Create(Type type) => RuntimeHelpers.GetUninitializedObject(type);

    /// <summary>Returns null if the field has no value that can be copied.</summary>
    public CopiedValue? Write(FieldInfo field, object owner, int depth = 0) =>
        Write(field.GetValue(owner), field.DeclaringType!.Assembly, field.FieldType, depth);

    /// <summary>Writes a value, or returns null if it cannot be copied.</summary>
    /// <param name="value">The value.</param>
    /// <param name="home">The assembly of the class that has the value.</param>
    /// <param name="declared">The type of its field; null if it can have any type.</param>
    /// <param name="depth">How many objects lie between the exception and the value.</param>
    public CopiedValue? Write(object? value, Assembly home, Type? declared = null, int depth = 0)
    {
        try
        {
            Type? type = declared is null || declared == typeof(object) ? value?.GetType() : declared;
            return value switch
            {
                null or Exception or IQueryable => null, // Writing an IQueryable would run its query.
                Type named => new(NameOf(named)),
                Enum member => new(NameOf(member.GetType())) { Member = member.ToString("D") },
                _ when (type == declared || MayBeNamed(type!, home)) && IsPlain(type!, []) =>
                    SizeLimitedJsonWriter.Write(value, FindContract(type!)!, MaxValueBytes) is { } written
                        ? new(type == declared ? null : NameOf(type!)) { Json = written }
                        : null,
                _ when depth == MaxDepth => null,
                List<object> items => WriteItems(items, home, depth + 1),
                _ => HasVisibleFields(value.GetType(), home) ? WriteFields(value, depth + 1) : null,
            };
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null; // The application's getters and converters can throw anything.
        }
    }

    public object? Read(FieldInfo field, Dictionary<string, CopiedValue> fields) =>
        Read(fields.GetValueOrDefault(NameOf(field)), field.DeclaringType!.Assembly, field.FieldType) is { } value
        && field.FieldType.IsInstanceOfType(value)
            ? value
            : null;

    public object? Read(CopiedValue? value, Assembly home, Type? declared = null)
    {
        try
        {
            Type? type = value?.Type is { } name ? FindType(name) : declared;
            return value is null || type is null ? null : value switch
            {
                { Member: { } number } => Enum.Parse(type, number),
                { Json: { } written } => (type == declared || MayBeNamed(type, home)) && IsPlain(type, [])
                    ? JsonSerializer.Deserialize(written.Span, FindContract(type)!)
                    : null,
                { Items: { } items } => items.Select(item => Read(item, home)).ToList(),
                { Fields: { } fields } => HasVisibleFields(type, home) ? ReadFields(type, fields) : null,
                _ => type,
            };
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null; // The application's constructors and converters can throw anything.
        }
    }

    // The other node does not get to choose among all the types of the program.
    private static bool MayBeNamed(Type type, Assembly home) =>
        type.Assembly == home || ExceptionJson.Default.GetTypeInfo(type) is not null;

    // Native AOT hides the fields that nothing has preserved, so the copy would be incomplete.
    private static bool HasVisibleFields(Type type, Assembly home) => RuntimeFeature.IsDynamicCodeCompiled
        && type.Assembly == home && home != typeof(object).Assembly
        && !type.IsArray && !type.IsAssignableTo(typeof(IDisposable));

    private CopiedValue? WriteItems(List<object> items, Assembly home, int depth)
    {
        CopiedValue[] copies = [.. items.Select(item => Write(item, home, depth: depth)).OfType<CopiedValue>()];
        return copies.Length == items.Count ? new(NameOf(items.GetType())) { Items = copies } : null;
    }

    private CopiedValue? WriteFields(object value, int depth)
    {
        Dictionary<string, CopiedValue> copies = new(StringComparer.Ordinal);
        foreach (FieldInfo field in FieldsOf(value.GetType()))
        {
            if (field.GetValue(value) is null or Exception)
                continue;
            if (Write(field, value, depth) is not { } copy)
                return null;
            copies.Add(NameOf(field), copy);
        }

        return new(NameOf(value.GetType())) { Fields = copies };
    }

    private object ReadFields(Type type, Dictionary<string, CopiedValue> fields)
    {
        object created = Create(type);
        foreach (FieldInfo field in FieldsOf(type))
            field.SetValue(created, Read(field, fields));
        return created;
    }

    /// <summary>Whether JSON can create the type, and everything that it contains.</summary>
    private bool IsPlain(Type type, HashSet<Type> seen) => !seen.Add(type) || FindContract(type) switch
    {
        null => false,
        { Kind: JsonTypeInfoKind.Object } contract => !type.IsAssignableTo(typeof(Exception))
            && (contract.CreateObject is not null || contract.ConstructorAttributeProvider is not null)
            && contract.Properties.All(member => member.Get is null || IsPlain(member.PropertyType, seen)),

        // JSON would turn each element into a JsonElement.
        { Kind: JsonTypeInfoKind.Enumerable } contract when contract.ElementType == typeof(object) => false,
        { ElementType: { } element } => IsPlain(element, seen),
        _ => true,
    };

    private JsonTypeInfo? FindContract(Type type) =>
        json.TryGetTypeInfo(type, out JsonTypeInfo? contract) ? contract : ExceptionJson.Default.GetTypeInfo(type);
}

/// <summary>A value of an exception. If it has none of the optional parts, it is the type itself.</summary>
/// <param name="Type">The name of its type; null if that is the declared one.</param>
internal sealed record CopiedValue(string? Type)
{
    [JsonConverter(typeof(RawJsonConverter))]
    public ReadOnlyMemory<byte>? Json { get; init; }

    /// <summary>The number of an enumeration member.</summary>
    public string? Member { get; init; }

    public CopiedValue[]? Items { get; init; }

    public Dictionary<string, CopiedValue>? Fields { get; init; }
}
