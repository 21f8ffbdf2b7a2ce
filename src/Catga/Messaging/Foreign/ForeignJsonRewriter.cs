using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging.Foreign;

/// <summary>Rewrites external JSON into the form that the serializer expects, and records missing values.</summary>
/// <remarks>Unrecognized values stay unchanged, so that the serializer's error identifies their member.</remarks>
/// <param name="json">The options of the serializer.</param>
/// <param name="findMembers">Returns the members of a type.</param>
/// <param name="prefersUtc">Whether each <see cref="DateTime"/> with an offset becomes one in UTC.</param>
internal sealed class ForeignJsonRewriter(
    JsonSerializerOptions json, Func<JsonTypeInfo, DeserializableMembers> findMembers, bool prefersUtc)
{
    private const int MaxProblems = 10;

    private static readonly JsonWriterOptions UnescapedJson =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    // Inside a polymorphic value, the old defaults neither reject nor change what the serializer reads correctly.
    private bool _isLenient;

    /// <summary>Describes the members that would get a value that the sender did not intend.</summary>
    internal List<string> Problems { get; } = [];

    /// <summary>Why the content cannot be a message of this type; null if it can.</summary>
    internal string? Refusal { get; private set; }

    /// <summary>Whether a sender that omits zero and false values, as Go can, explains the rejection.</summary>
    internal bool LacksOnlyZeros { get; private set; }

    /// <summary>Whether a time was converted to UTC that the serializer would read as a different hour.</summary>
    internal bool HasShiftedTime { get; private set; }

    /// <summary>Whether <c>[JsonExtensionData]</c> also gets a value whose name resembles that of a member.</summary>
    internal bool KeepsSentNames { get; init; }

    /// <summary>Whether all rules also apply to types with <c>[JsonDerivedType]</c>.</summary>
    internal bool ChecksDerivedTypes { get; init; }

    internal ReadOnlyMemory<byte> Adapt(ReadOnlyMemory<byte> content, JsonTypeInfo contract)
    {
        content = ForeignScalarConverter.WithoutByteOrderMark(content);
        if (json.ReferenceHandler is not null)
            return content;

        try
        {
            using var document = JsonDocument.Parse(content, new()
            {
                AllowTrailingCommas = json.AllowTrailingCommas,
                CommentHandling = json.ReadCommentHandling,
                MaxDepth = json.MaxDepth,
            });
            if (IsPlainObject(document.RootElement, contract))
                Refusal = FindRefusal(document.RootElement, contract);

            ArrayBufferWriter<byte> buffer = new(content.Length + 1);
            using (Utf8JsonWriter writer = new(buffer, UnescapedJson))
                Write(writer, document.RootElement, contract.Type, "$");

            return buffer.WrittenMemory;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            return content;
        }
    }

    private static bool IsPlainObject(JsonElement value, JsonTypeInfo contract) =>
        value.ValueKind == JsonValueKind.Object
        && contract is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null };

    private static bool IsNumeric(Type type) => Type.GetTypeCode(type) is >= TypeCode.Boolean and <= TypeCode.Decimal;

    private static void Copy(Utf8JsonWriter writer, JsonElement value) =>
        writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);

    private string? FindRefusal(JsonElement content, JsonTypeInfo contract)
    {
        DeserializableMembers members = findMembers(contract);
        if (members.TakesAnything || Fits(content))
            return null;

        string? wrapper = content.EnumerateObject().Where(each => Fits(each.Value)).Select(each => each.Name)
            .FirstOrDefault();
        LacksOnlyZeros = wrapper is null && Array.TrueForAll(members.Needed, member => IsNumeric(member.PropertyType));
        string expected = string.Join(", ", contract.Properties.Select(member => member.Name).Take(MaxProblems));
        return wrapper is null && members.Needed.Length == 0
            ? null
            : $"Its content has none of the members of {contract.Type.Name}: {expected}."
                + (wrapper is null ? "" : $" They are nested in '{wrapper}', so declare a member with that name.");

        bool Fits(JsonElement value) => value.ValueKind == JsonValueKind.Object
            && value.EnumerateObject().Any(each => members.Has(each.Name));
    }

    private void Write(Utf8JsonWriter writer, JsonElement value, Type type, string path)
    {
        if (!json.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out JsonTypeInfo? contract)
            || (_isLenient && contract.Type == typeof(DateTime) && value.ValueKind == JsonValueKind.String
                && value.TryGetDateTime(out _)))
        {
            Copy(writer, value);
        }
        else if (IsPlainObject(value, contract))
        {
            WriteObject(writer, value, findMembers(contract), path);
        }
        else if (value.ValueKind == JsonValueKind.Object && contract.Kind == JsonTypeInfoKind.Object)
        {
            WritePolymorphic(writer, value, contract, path);
        }
        else if (value.ValueKind == JsonValueKind.Array && contract.Kind == JsonTypeInfoKind.Enumerable)
        {
            string pathOfItems = $"{path}[]";
            writer.WriteStartArray();
            foreach (JsonElement item in value.EnumerateArray())
                Write(writer, item, contract.ElementType!, pathOfItems);

            writer.WriteEndArray();
        }
        else if (value.ValueKind == JsonValueKind.Object && contract.Kind == JsonTypeInfoKind.Dictionary)
        {
            WriteEntries(writer, value, contract.ElementType!, $"{path}[]");
        }
        else
        {
            if (ForeignScalarConverter.FindAmbiguity(value, contract) is { } doubt)
                AddProblem($"{path} {doubt}.");

            if (!ForeignScalarConverter.TryWrite(writer, value, contract, prefersUtc))
                Copy(writer, value);
            else if (contract.Type == typeof(DateTime))
                HasShiftedTime |= ForeignTimestampConverter.IsShifted(value);
        }
    }

    private void WriteEntries(Utf8JsonWriter writer, JsonElement value, Type itemType, string path)
    {
        writer.WriteStartObject();
        foreach (JsonProperty entry in value.EnumerateObject())
        {
            writer.WritePropertyName(entry.Name);
            Write(writer, entry.Value, itemType, path);
        }

        writer.WriteEndObject();
    }

    private void WritePolymorphic(Utf8JsonWriter writer, JsonElement value, JsonTypeInfo contract, string path)
    {
        JsonPolymorphismOptions types = contract.PolymorphismOptions!;
        _ = value.TryGetProperty(types.TypeDiscriminatorPropertyName, out JsonElement sent);
        object? discriminator = sent.ValueKind == JsonValueKind.String ? sent.GetString()
            : sent.ValueKind == JsonValueKind.Number && sent.TryGetInt32(out int number) ? number
            : null;
        Type type = types.DerivedTypes.FirstOrDefault(each => discriminator?.Equals(each.TypeDiscriminator) == true)
            .DerivedType ?? contract.Type;

        bool wasLenient = _isLenient;
        _isLenient = !ChecksDerivedTypes;
        WriteObject(writer, value, findMembers(json.GetTypeInfo(type)), path, types.TypeDiscriminatorPropertyName);
        _isLenient = wasLenient;
    }

    private void WriteObject(
        Utf8JsonWriter writer, JsonElement value, DeserializableMembers members, string path,
        string? discriminator = null)
    {
        HashSet<JsonPropertyInfo?> given = [.. value.EnumerateObject().Select(each => members.Find(each.Name))];
        writer.WriteStartObject();

        // The serializer accepts the discriminator only as the first member, so write it first.
        if (discriminator is not null && value.TryGetProperty(discriminator, out JsonElement sent))
        {
            writer.WritePropertyName(discriminator);
            Copy(writer, sent);
        }

        foreach (JsonProperty property in value.EnumerateObject())
        {
            string name = property.Name;
            if (name == discriminator)
                continue;

            JsonPropertyInfo? member = members.Find(name)
                ?? (members.FindSimilar(name) is { } similar && given.Add(similar) ? similar : null);
            if ((KeepsSentNames || _isLenient) && members.HasExtensionData && member != members.Find(name))
                property.WriteTo(writer);

            writer.WritePropertyName(member?.Name ?? name);
            if (member is not { CustomConverter: null })
                Copy(writer, property.Value);
            else if (property.Value.ValueKind != JsonValueKind.Null)
                Write(writer, property.Value, member.PropertyType, $"{path}.{member.Name}");
            else
                WriteNull(writer, member, path);
        }

        writer.WriteEndObject();
        foreach (JsonPropertyInfo missing in members.Needed.Where(member => !given.Contains(member)))
            AddProblem($"{path}.{missing.Name} is missing.");
    }

    private void WriteNull(Utf8JsonWriter writer, JsonPropertyInfo member, string path)
    {
        if (!DeserializableMembers.CanBeNull(member) && !member.PropertyType.IsValueType)
            AddProblem($"{path}.{member.Name} is null.");

        writer.WriteNullValue();
    }

    private void AddProblem(string problem)
    {
        if (!_isLenient && Problems.Count < MaxProblems && !Problems.Contains(problem, StringComparer.Ordinal))
            Problems.Add(problem);
    }
}
