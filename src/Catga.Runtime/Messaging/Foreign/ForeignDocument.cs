using System.Buffers;
using System.Text.Json;

namespace Catga.Messaging.Foreign;

/// <summary>Parses the JSON of another service.</summary>
internal static class ForeignDocument
{
    internal static ReadOnlyMemory<byte> WithoutByteOrderMark(ReadOnlyMemory<byte> content) =>
        content.Span.StartsWith("\uFEFF"u8) ? content[3..] : content;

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
