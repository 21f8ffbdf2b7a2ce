using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Messaging;

/// <summary>Writes a value as text, inside an object: <c>{"text":"1..^2"}</c>.</summary>
/// <remarks>
/// Without a converter, System.Text.Json writes an object from which it restores nothing. Older versions of the library
/// did that. They can still read this object, and this converter can read theirs. The result is then the default value.
/// </remarks>
internal sealed class TextConverter<T>(Func<T, string> write, Func<string, T> parse) : JsonConverter<T>
    where T : notnull
{
    private const string Member = "text";

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.String)
            return Parse(reader.GetString()!);
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException($"Expected a string that represents a {typeof(T)}, but found {reader.TokenType}.");

        var content = JsonElement.ParseValue(ref reader);
        return content.TryGetProperty(Member, out JsonElement text) && text.ValueKind == JsonValueKind.String
            ? Parse(text.GetString()!)
            : default!;
    }

    public override T ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        writer.WriteString(Member, write(value));
        writer.WriteEndObject();
    }

    public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WritePropertyName(write(value));

    private T Parse(string text)
    {
        try
        {
            return parse(text);
        }
        catch (Exception failure) when (failure is FormatException or OverflowException or ArgumentException)
        {
            throw new JsonException($"'{text}' is not a valid {typeof(T)}.", failure);
        }
    }
}
