using System.Buffers;
using System.Text.Json;

namespace Catga.Messaging.Foreign;

/// <summary>Parses the JSON of another service.</summary>
internal static class ForeignDocument
{
    private const int MaxShortText = 64 * 1024;

    internal static ReadOnlyMemory<byte> WithoutByteOrderMark(ReadOnlyMemory<byte> content) =>
        content.Span.StartsWith("\uFEFF"u8) ? content[3..] : content;

    /// <summary>Shortens each very long string of large JSON to one letter; null if it has none.</summary>
    internal static ReadOnlyMemory<byte>? WithoutLongText(ReadOnlySpan<byte> content)
    {
        if (content.Length <= MemoryBudget.OfPooledArray)
            return null;

        ArrayBufferWriter<byte> outline = new();
        int copied = 0;
        try
        {
            for (Utf8JsonReader reader = new(content); reader.Read();)
            {
                if (reader is not { TokenType: JsonTokenType.String, ValueSpan.Length: > MaxShortText })
                    continue;

                outline.Write(content[copied..(int)reader.TokenStartIndex]);
                outline.Write("\"x\""u8);
                copied = (int)reader.BytesConsumed;
            }
        }
        catch (JsonException)
        {
            return null; // The parser has the options of the application, and reports the error.
        }

        if (copied == 0)
            return null;

        outline.Write(content[copied..]);
        return outline.WrittenMemory;
    }

    /// <summary>Parses a document, which can begin with a byte order mark.</summary>
    internal static JsonDocument Parse(ReadOnlyMemory<byte> content, JsonDocumentOptions options = default)
    {
        var document = JsonDocument.Parse(WithoutByteOrderMark(content), options);

        // The parser has returned an array of up to twice this size to the pool. Taking it lets the collector free it.
        if (content.Length > MemoryBudget.OfPooledArray)
            _ = ArrayPool<byte>.Shared.Rent(content.Length + 12);
        return document;
    }
}
