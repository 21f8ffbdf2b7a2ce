using System.Globalization;

namespace Catga.SourceGen.Diagnostics;

/// <summary>
/// Finds mistakes in cron expressions at build time. The package Catga.Jobs reads them with Cronos, which rejects the
/// same expressions and a few more.
/// </summary>
internal static class CronExpressionValidator
{
    private static readonly string[] Months =
        ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];

    private static readonly string[] Days = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    private static readonly Field[] Fields =
    [
        new("second", 0, 59, []),
        new("minute", 0, 59, []),
        new("hour", 0, 23, []),
        new("day of month", 1, 31, []),
        new("month", 1, 12, Months),
        new("day of week", 0, 7, Days),
    ];

    /// <summary>Describes the first mistake in a schedule; null when there is none.</summary>
    internal static string? FindMistake(string schedule)
    {
        if (schedule.StartsWith("@", StringComparison.Ordinal))
            return null;
        if (schedule.Contains(":"))
        {
            return !TimeSpan.TryParseExact(schedule, "c", CultureInfo.InvariantCulture, out TimeSpan interval)
                ? "an interval looks like \"00:00:30\""
                : interval < TimeSpan.FromSeconds(1) ? "the shortest interval is 1 second" : null;
        }

        string[] parts = schedule.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length is not (5 or 6))
            return $"a cron expression has 5 or 6 fields, and not {parts.Length}";
        return parts.Select((part, index) => Fields[index + Fields.Length - parts.Length].FindMistake(part))
            .FirstOrDefault(mistake => mistake is not null);
    }

    private sealed record Field(string Name, int Lowest, int Highest, string[] Names)
    {
        internal string? FindMistake(string text) =>
            text.Split(',').FirstOrDefault(item => !IsItem(item)) is { } wrong
                ? $"\"{wrong}\" is no {Name}, which goes from {Lowest} to {Highest}"
                : null;

        private bool IsItem(string item)
        {
            string[] steps = item.Split('/');
            return steps.Length <= 2
                && (steps.Length == 1 || IsStep(steps[1]))
                && (steps[0] is "*" or "?" || IsSpecial(steps[0]) || IsRange(steps[0].Split('-')));
        }

        private bool IsStep(string text) =>
            int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out int step)
            && step > 0 && step <= Highest;

        private bool IsRange(string[] ends) => ends.Length <= 2 && Array.TrueForAll(ends, IsValue);

        private bool IsValue(string text) =>
            (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int value)
                && value >= Lowest && value <= Highest)
            || Names.Contains(text, StringComparer.OrdinalIgnoreCase);

        // The last day of the month, the nearest weekday, and the second Monday, such as L, 15W and MON#2.
        private bool IsSpecial(string text) =>
            Name.StartsWith("day", StringComparison.Ordinal) && text.IndexOfAny(['L', 'W', '#']) >= 0;
    }
}
