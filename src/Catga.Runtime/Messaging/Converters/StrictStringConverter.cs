using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Messaging;

/// <summary>
/// Rejects a string that contains an unpaired surrogate. JSON cannot represent it, and System.Text.Json would write a
/// replacement character instead.
/// </summary>
internal sealed class StrictStringConverter : JsonConverter<string>
{
    private const int SegmentLength = 16 * 1024;

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String
            ? reader.GetString()
            : throw new JsonException($"Expected a string, but found {reader.TokenType}.");

    public override string ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString()!;

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        ThrowIfIncomplete(value);
        if (value.Length <= SegmentLength)
        {
            writer.WriteStringValue(value);
            return;
        }

        // To escape a text in one piece, the writer needs up to 30 bytes for each character.
        ReadOnlySpan<char> rest = value;
        for (; rest.Length > SegmentLength; rest = rest[SegmentLength..])
            writer.WriteStringValueSegment(rest[..SegmentLength], isFinalSegment: false);
        writer.WriteStringValueSegment(rest, isFinalSegment: true);
    }

    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
    {
        ThrowIfIncomplete(value);
        writer.WritePropertyName(value);
    }

    internal static void ThrowIfIncomplete(ReadOnlySpan<char> text)
    {
        int position = text.IndexOfAnyInRange('\ud800', '\udfff');
        while (position >= 0 && position < text.Length)
        {
            if (position + 1 < text.Length && char.IsSurrogatePair(text[position], text[position + 1]))
                position += 2;
            else if (char.IsSurrogate(text[position]))
                break;
            else
                position++;
        }

        if (position >= 0 && position < text.Length)
        {
            throw new NotSupportedException(
                $"The string has half of a surrogate pair at position {position}, which JSON cannot represent. Do not "
                + "truncate a string in the middle of a character.");
        }
    }
}

/// <summary>Rejects a surrogate character, which is only half of a pair.</summary>
internal sealed class StrictCharConverter : JsonConverter<char>
{
    public override char Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ReadAsPropertyName(ref reader, typeToConvert, options);

    public override char ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName && reader.GetString() is [var character]
            ? character
            : throw new JsonException("Expected a string with exactly one character.");

    public override void Write(Utf8JsonWriter writer, char value, JsonSerializerOptions options)
    {
        StrictStringConverter.ThrowIfIncomplete([value]);
        writer.WriteStringValue([value]);
    }

    public override void WriteAsPropertyName(Utf8JsonWriter writer, char value, JsonSerializerOptions options)
    {
        StrictStringConverter.ThrowIfIncomplete([value]);
        writer.WritePropertyName([value]);
    }
}
