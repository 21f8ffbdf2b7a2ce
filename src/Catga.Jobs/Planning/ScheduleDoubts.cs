using System.Globalization;

namespace Catga.Jobs.Planning;

/// <summary>Finds schedules that are valid, but mean something else where they were probably copied from.</summary>
/// <remarks>The analyzer and the package Catga.Jobs both compile this file.</remarks>
internal static class ScheduleDoubts
{
    private const int FieldsOfQuartz = 6;

    /// <summary>Says what a schedule means here, and how to write it clearly; null if it has one meaning.</summary>
    internal static string? Find(string schedule)
    {
        if (schedule.Split(':') is { Length: 2 } time
            && int.TryParse(time[0], NumberStyles.None, CultureInfo.InvariantCulture, out int hour)
            && int.TryParse(time[1], NumberStyles.None, CultureInfo.InvariantCulture, out int minute))
        {
            return $"it is an interval in hours and minutes, not a time of day. Write \"{schedule}:00\" for the "
                + $"interval, or \"{minute} {hour} * * *\" for every day at this time";
        }

        // Quartz needs a question mark in one of the two fields for days. The number after # or / is no day.
        string[] fields = schedule.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        return fields.Length == FieldsOfQuartz && fields[3] == "?"
            && fields[5].Split(',').Any(item => item.Split('#', '/')[0].Any(char.IsDigit))
            ? "Quartz numbers the days of the week from 1 for Sunday, but in Catga 1 is Monday. Use the name of the "
                + "day, such as MON"
            : null;
    }
}
