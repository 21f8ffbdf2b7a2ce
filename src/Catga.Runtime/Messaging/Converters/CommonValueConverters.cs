using System.Drawing;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Json.Serialization;

namespace Catga.Messaging;

/// <summary>Writes common values of the framework as text. System.Text.Json would lose their content.</summary>
internal static class CommonValueConverters
{
    /// <summary>Adds the converters behind those of the application, which are used first.</summary>
    internal static void AddTo(IList<JsonConverter> converters)
    {
        CultureInfo invariant = CultureInfo.InvariantCulture;
        converters.Add(new StrictStringConverter());
        converters.Add(new StrictCharConverter());
        converters.Add(new TextConverter<BigInteger>(
            value => value.ToString(invariant), text => BigInteger.Parse(text, invariant)));
        converters.Add(new TextConverter<Complex>(
            value => value.ToString("R", invariant), text => Complex.Parse(text, invariant)));
        converters.Add(new TextConverter<Index>(value => value.ToString(), ParseIndex));
        converters.Add(new TextConverter<Range>(value => value.ToString(), ParseRange));
        converters.Add(new TextConverter<Color>(WriteColor, ParseColor));
        converters.Add(new TextConverter<IPAddress>(value => value.ToString(), IPAddress.Parse));
        converters.Add(new TextConverter<StringBuilder>(value => value.ToString(), text => new StringBuilder(text)));
    }

    private static Index ParseIndex(string text) =>
        text.StartsWith('^')
            ? Index.FromEnd(int.Parse(text.AsSpan(1), CultureInfo.InvariantCulture))
            : Index.FromStart(int.Parse(text, CultureInfo.InvariantCulture));

    private static Range ParseRange(string text) =>
        text.Split("..") is [var start, var end]
            ? new(ParseIndex(start), ParseIndex(end))
            : throw new FormatException($"'{text}' is not a range such as 1..^2.");

    private static string WriteColor(Color color) =>
        color.IsEmpty ? "" : color.IsNamedColor ? color.Name : $"#{color.ToArgb():x8}";

    private static Color ParseColor(string text) => text switch
    {
        "" => Color.Empty,
        ['#', .. var number] => Color.FromArgb(int.Parse(number, NumberStyles.HexNumber, CultureInfo.InvariantCulture)),
        _ => Color.FromName(text),
    };
}
