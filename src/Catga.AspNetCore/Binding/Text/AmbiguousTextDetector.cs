using System.Globalization;
using System.Text.RegularExpressions;

namespace Catga.AspNetCore.Binding;

/// <summary>Detects text that .NET would parse as a different value than the client may intend.</summary>
internal static partial class AmbiguousTextDetector
{
    private const RegexOptions Options =
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    // No number or date is longer, and the patterns need not search megabytes.
    private const int MaxLength = 1_000;
    private const int Months = 12;

    [GeneratedRegex(@"^\s*[+-]?[0-9]{1,3}(,[0-9]{3})+(\.[0-9]+)?\s*$", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex GroupedNumber { get; }

    [GeneratedRegex(
        @"^\s*[0-9]{4}|^(?=.*[0-9]{4}).*(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)", Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex YearFirstOrNamedMonth { get; }

    [GeneratedRegex(
        @"^\s*(?<month>[0-9]{1,2})[-./](?<day>[0-9]{1,2})[-./][0-9]{4}", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex YearLast { get; }

    // .NET reads 36:00:00 as 36 days, but 23:00:00 as 23 hours.
    [GeneratedRegex(
        @"^\s*-?0*(2[4-9]|[3-9][0-9]|[1-9][0-9]{2,}):[0-9]+:[0-9.]+\s*$", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex HoursAsDays { get; }

    /// <summary>Whether the client may have meant a value other than the parsed one.</summary>
    internal static bool IsAmbiguous(string text, object? value) => value switch
    {
        Enum choice => IsAmbiguousEnum(text, choice),
        not (decimal or double or float or Half or DateTime or DateTimeOffset or DateOnly or TimeSpan) => false,
        _ when text.Length > MaxLength || IsOverflow(text, value) => true,

        // .NET reads a number without a unit as days.
        TimeSpan span => HoursAsDays.IsMatch(text) || (span.Ticks != 0 && !text.Contains(':')),
        DateTime or DateTimeOffset or DateOnly => !IsClearDate(text),

        // Only a decimal point shows that commas separate thousands. Many countries write 1,500 for one and a half.
        _ => text.Contains(',') && !(GroupedNumber.IsMatch(text) && text.Contains('.')),
    };

    // Enum.TryParse accepts any number, and combines the bits of several names even if the enum has no flags.
    private static bool IsAmbiguousEnum(string text, Enum value)
    {
        Type type = value.GetType();
        if (!type.IsDefined(typeof(FlagsAttribute), inherit: false))
            return text.Contains(',') || !Enum.IsDefined(type, value);

        Int128 unnamed = Enum.GetValuesAsUnderlyingType(type).Cast<object>()
            .Aggregate(BitsOf(value), (left, each) => left & ~BitsOf(each));
        return unnamed != 0;
    }

    private static Int128 BitsOf(object number) => (Int128)Convert.ToDecimal(number, CultureInfo.InvariantCulture);

    /// <summary>Whether a number was too large for its type, so that .NET has read it as infinity.</summary>
    private static bool IsOverflow(string text, object? value) =>
        value switch
        {
            double number => double.IsInfinity(number),
            float number => float.IsInfinity(number),
            Half number => Half.IsInfinity(number),
            _ => false,
        }
        && text.AsSpan().ContainsAnyInRange('0', '9');

    private static bool IsClearDate(string text)
    {
        if (YearLast.Match(text) is not { Success: true, Groups: var parts })
            return YearFirstOrNamedMonth.IsMatch(text);
        int day = int.Parse(parts["day"].ValueSpan, CultureInfo.InvariantCulture);
        return day > Months || day == int.Parse(parts["month"].ValueSpan, CultureInfo.InvariantCulture);
    }
}
