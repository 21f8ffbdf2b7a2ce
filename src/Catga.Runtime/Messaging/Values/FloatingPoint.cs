using System.Buffers.Text;
using System.Globalization;

namespace Catga.Messaging.Values;

/// <summary>Finds the JSON numbers that a <see cref="float"/> or a <see cref="double"/> cannot hold.</summary>
internal static class FloatingPoint
{
    private const int ExactSingleDigits = 6;
    private const int ExactDoubleDigits = 15;

    /// <summary>Whether a type would write another number than the one that it has read.</summary>
    internal static bool Rounds(Type type, ReadOnlySpan<byte> json) => type == typeof(float)
        ? json.Length > ExactSingleDigits && Utf8Parser.TryParse(json, out float single, out _) && Differs(single, json)
        : type == typeof(double) && json.Length > ExactDoubleDigits
            && Utf8Parser.TryParse(json, out double number, out _) && Differs(number, json);

    private static bool Differs<T>(T number, ReadOnlySpan<byte> json)
        where T : struct, IUtf8SpanFormattable
    {
        Span<byte> text = stackalloc byte[32];
        return number.TryFormat(text, out int length, default, CultureInfo.InvariantCulture)
            && !json.SequenceEqual(text[..length])
            && Utf8Parser.TryParse(json, out decimal sent, out _)
            && Utf8Parser.TryParse(text[..length], out decimal read, out _) && sent != read;
    }
}
