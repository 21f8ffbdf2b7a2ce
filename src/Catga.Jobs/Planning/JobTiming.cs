using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Cronos;

namespace Catga.Jobs.Planning;

/// <summary>Calculates the times when a job is due.</summary>
internal sealed class JobTiming
{
    private const int FieldsWithYear = 7;
    private const string ExampleZone = "Europe/Berlin";

    private readonly CronExpression? _expression;
    private readonly TimeZoneInfo _zone;
    private readonly TimeSpan _interval;

    private JobTiming(CronExpression? expression, TimeZoneInfo zone, TimeSpan interval)
    {
        _expression = expression;
        _zone = zone;
        _interval = interval;
    }

    /// <summary>Reads the schedule of a job.</summary>
    /// <returns>False when the schedule is wrong. <paramref name="mistake"/> then says why.</returns>
    internal static bool TryRead(
        string schedule,
        string timeZone,
        DateTimeOffset now,
        [NotNullWhen(true)] out JobTiming? timing,
        [NotNullWhen(false)] out string? mistake)
    {
        timing = null;
        schedule ??= "";
        if (timeZone is null || !TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out TimeZoneInfo? zone))
        {
            mistake = ExplainUnknownZone(timeZone);
            return false;
        }

        if (TimeSpan.TryParseExact(schedule, "c", CultureInfo.InvariantCulture, out TimeSpan interval)
            && schedule.Contains(':', StringComparison.Ordinal))
        {
            mistake = interval < TimeSpan.FromSeconds(1)
                ? $"The interval {schedule} is too short. The minimum is 1 second; for less, use a singleton task."
                : null;
            timing = mistake is null ? new JobTiming(null, zone, interval) : null;
            return timing is not null;
        }

        int fields = schedule.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;
        try
        {
            CronExpression expression =
                CronExpression.Parse(schedule, fields == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
            mistake = expression.GetNextOccurrence(now, zone) is null
                ? $"The cron expression \"{schedule}\" never matches a date."
                : null;
            timing = mistake is null ? new JobTiming(expression, zone, default) : null;
            return timing is not null;
        }
        catch (Exception failure) when (failure is FormatException or ArgumentException or MissingSeedException)
        {
            mistake = $"\"{schedule}\" is neither a cron expression, such as \"0 3 * * *\" for every night at three, "
                + $"nor an interval, such as \"00:00:30\". " + failure switch
                {
                    MissingSeedException => "Write a number instead of H.",
                    _ when fields == FieldsWithYear => "Omit the year.",
                    _ => fields == 0 ? "It is empty." : failure.Message,
                };
            return false;
        }
    }

    /// <summary>Corrects the case of a time zone name, so that every process finds the zone.</summary>
    /// <remarks>On Linux, .NET ignores the case only for zones that the process has already loaded.</remarks>
    internal static string NormalizeZoneName(string timeZone) =>
        !string.IsNullOrEmpty(timeZone) && TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out TimeZoneInfo? zone)
        && !zone.Equals(TimeZoneInfo.Utc) && zone.Id.Equals(timeZone, StringComparison.OrdinalIgnoreCase)
            ? zone.Id
            : timeZone;

    /// <summary>Returns the first time after <paramref name="moment"/>; null when there is none.</summary>
    /// <param name="moment">The result is later than this.</param>
    /// <param name="due">A time at which the job was due. Intervals are counted from it.</param>
    internal DateTimeOffset? Next(DateTimeOffset moment, DateTimeOffset due) =>
        _expression is not null
            ? _expression.GetNextOccurrence(moment, _zone)?.ToUniversalTime()
            : Newest(moment, due) + _interval;

    /// <summary>Returns the first time after a moment. Intervals are counted back from a later due time.</summary>
    internal DateTimeOffset? NextBefore(DateTimeOffset moment, DateTimeOffset later) => _expression is not null
        ? Next(moment, moment)
        : later.AddTicks(-((later - moment).Ticks - 1) / _interval.Ticks * _interval.Ticks);

    /// <summary>Returns the last time that is not after <paramref name="moment"/>, but at least the due time.</summary>
    internal DateTimeOffset Newest(DateTimeOffset moment, DateTimeOffset due)
    {
        if (moment <= due)
            return due;
        DateTimeOffset newest = _expression is not null
            ? _expression.GetPreviousOccurrence(moment, _zone, inclusive: true)?.ToUniversalTime() ?? due
            : due + (_interval * Math.Floor((moment - due) / _interval));
        return newest > due ? newest : due;
    }

    // The text can reach an HTTP client, so it has advice about the machine only if the example would fail too.
    private static string ExplainUnknownZone(string? timeZone) =>
        $"The time zone \"{timeZone}\" was not found on this machine. Use an IANA name such as {ExampleZone}."
        + (TimeZoneInfo.TryFindSystemTimeZoneById(ExampleZone, out _)
            ? ""
            : " A small container image may be missing the tzdata package. On Windows, IANA names need ICU and do not "
                + "work with InvariantGlobalization.");
}
