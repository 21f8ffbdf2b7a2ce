using System.Globalization;
using System.Text.RegularExpressions;

namespace Catga.AspNetCore.Binding;

/// <summary>Finds texts that .NET would read as another value than the client may mean.</summary>
internal static partial class AmbiguousText
{
    private const RegexOptions Options =
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    // No number or date is longer, and the patterns need not search megabytes.
    private const int Longest = 1_000;
    private const int Months = 12;

    // Only the point shows that the commas separate thousands. Many countries write 1,500 for one and a half.
    [GeneratedRegex(@"^\s*[+-]?[0-9]{1,3}(,[0-9]{3})+\.[0-9]+\s*$", Options, matchTimeoutMilliseconds: 1000)]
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

    /// <summary>Returns the test for the texts of a type; null if each of its texts has one meaning.</summary>
    internal static Func<string, bool>? TestFor(Type type)
    {
        Func<string, bool>? test = null;
        if (type == typeof(decimal) || type == typeof(double) || type == typeof(float) || type == typeof(Half))
            test = static text => text.Contains(',') && !GroupedNumber.IsMatch(text);
        else if (type == typeof(DateTime) || type == typeof(DateTimeOffset) || type == typeof(DateOnly))
            test = static text => !IsClearDate(text);
        else if (type == typeof(TimeSpan))
            test = HoursAsDays.IsMatch;
        return test is null ? null : text => text.Length > Longest || test(text);
    }

    /// <summary>Whether a number was too large for its type, so that .NET has read it as infinity.</summary>
    internal static bool IsOverflow(string text, object? value) =>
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
