using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Catga.Dashboard.Lists;

/// <summary>Makes the content of runs and messages readable, and short enough for a page.</summary>
/// <remarks>A browser cannot format JSON, because it would round large numbers such as ids.</remarks>
internal static class MessageContentFormatter
{
    private const int MaxLengthInList = 300;
    private const int MaxLengthInDetails = 100_000;

    public static string ForList(ReadOnlyMemory<byte> content) =>
        Shorten(Read(content[..int.Min(content.Length, MaxLengthInDetails)], isIndented: false));

    public static string ForOpened(ReadOnlyMemory<byte> content) => content.Length <= MaxLengthInDetails
        ? Read(content, isIndented: true)
        : $"{Encoding.UTF8.GetString(content.Span[..MaxLengthInDetails])} …\n\n"
            + FormattableString.Invariant($"These are the first {MaxLengthInDetails:N0} of {content.Length:N0} bytes.");

    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(text))]
    public static string? Shorten(string? text) => text?.Length > MaxLengthInList
        ? $"{text.AsSpan(0, char.IsHighSurrogate(text[MaxLengthInList - 1]) ? MaxLengthInList - 1 : MaxLengthInList)} …"
        : text;

    /// <summary>Finds "Müller" even if the JSON escapes the second letter.</summary>
    public static bool Contains(ReadOnlyMemory<byte> content, string text) =>
        Encoding.UTF8.GetString(content.Span).Contains(text, StringComparison.OrdinalIgnoreCase)
        || (content.Span.Contains((byte)'\\')
            && Read(content, isIndented: false).Contains(text, StringComparison.OrdinalIgnoreCase));

    private static string Read(ReadOnlyMemory<byte> content, bool isIndented)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(content);
            ArrayBufferWriter<byte> text = new();

            // The page shows the result as text, and never as HTML.
            JsonWriterOptions options =
                new() { Indented = isIndented, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
            using (Utf8JsonWriter writer = new(text, options))
                json.WriteTo(writer);
            return Encoding.UTF8.GetString(text.WrittenSpan);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            return Encoding.UTF8.GetString(content.Span); // The application can use another format.
        }
    }
}
