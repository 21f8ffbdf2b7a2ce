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
internal sealed class ForeignJsonRewriter(
    JsonSerializerOptions json, Func<JsonTypeInfo, DeserializableMembers> findMembers)
{
    private const int MaxProblems = 10;

    private static readonly JsonWriterOptions UnescapedJson =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    /// <summary>Describes the members that would get a value that the sender did not intend.</summary>
    internal List<string> Problems { get; } = [];

    /// <summary>Why the content cannot be a message of this type; null if it can.</summary>
    internal string? Refusal { get; private set; }

    internal ReadOnlyMemory<byte> Adapt(ReadOnlyMemory<byte> content, JsonTypeInfo contract)
    {
        content = ForeignDocument.WithoutByteOrderMark(content);
        if (json.ReferenceHandler is not null)
            return content;

        // A rewrite needs three times the size of the content, but most large content is text that stays as it is.
        if (ForeignDocument.WithoutLongText(content.Span) is { } outline && Rewrite(outline, contract).Equals(outline))
            return content;

        Problems.Clear();
        return Rewrite(content, contract);
    }

    private ReadOnlyMemory<byte> Rewrite(ReadOnlyMemory<byte> content, JsonTypeInfo contract)
    {
        try
        {
            using JsonDocument document = ForeignDocument.Parse(content, new()
            {
                AllowTrailingCommas = json.AllowTrailingCommas,
                CommentHandling = json.ReadCommentHandling,
                MaxDepth = json.MaxDepth,
            });
            if (IsPlainObject(document.RootElement, contract))
                Refusal = FindRefusal(document.RootElement, contract);

            // The writer asks for 4 KiB whenever its space runs out, which would double a large buffer.
            ArrayBufferWriter<byte> buffer = new(content.Length + int.Min(content.Length + 256, 8_192));
            using (Utf8JsonWriter writer = new(buffer, UnescapedJson))
                Write(writer, document.RootElement, contract.Type, "$");

            return buffer.WrittenSpan.SequenceEqual(content.Span) ? content : buffer.WrittenMemory;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            return content;
        }
    }

    private static bool IsPlainObject(JsonElement value, JsonTypeInfo contract) =>
        value.ValueKind == JsonValueKind.Object
        && contract is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null };

    private static void Copy(Utf8JsonWriter writer, JsonElement value) =>
        writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);

    private string? FindRefusal(JsonElement content, JsonTypeInfo contract)
    {
        DeserializableMembers members = findMembers(contract);
        if (members.TakesAnything || Fits(content))
            return null;

        string? wrapper = content.EnumerateObject().Where(each => Fits(each.Value)).Select(each => each.Name)
            .FirstOrDefault();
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
        if (!json.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out JsonTypeInfo? contract))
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

            if (!ForeignScalarConverter.TryWrite(writer, value, contract))
                Copy(writer, value);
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
        WriteObject(writer, value, findMembers(json.GetTypeInfo(type)), path, types.TypeDiscriminatorPropertyName);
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
        if (Problems.Count < MaxProblems && !Problems.Contains(problem, StringComparer.Ordinal))
            Problems.Add(problem);
    }
}
