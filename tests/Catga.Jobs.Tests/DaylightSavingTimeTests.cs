using System.Globalization;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Tests;

/// <summary>Daylight saving time transitions in zones with different rules.</summary>
public sealed class DaylightSavingTimeTests
{
    [Theory]

    // Berlin: 29 March, 02:00 becomes 03:00. 25 October, 03:00 becomes 02:00.
    [InlineData("Europe/Berlin", "30 2 * * *", "2026-03-29", "03:00+02")]
    [InlineData("Europe/Berlin", "0 2,3 * * *", "2026-03-29", "03:00+02")]
    [InlineData("Europe/Berlin", "0 */2 * * *", "2026-03-29", "00:00+01 03:00+02 04:00+02")]
    [InlineData("Europe/Berlin", "30 2 * * *", "2026-10-25", "02:30+02")]
    [InlineData("Europe/Berlin", "*/30 2 * * *", "2026-10-25", "02:00+02 02:30+02 02:00+01 02:30+01")]
    [InlineData("Europe/Berlin", "0 */2 * * *", "2026-10-25", "00:00+02 02:00+02 02:00+01 04:00+01")]

    // New York: 8 March, 02:00 becomes 03:00. 1 November, 02:00 becomes 01:00.
    [InlineData("America/New_York", "30 2 * * *", "2026-03-08", "03:00-04")]
    [InlineData("America/New_York", "30 1 * * *", "2026-11-01", "01:30-04")]
    [InlineData("America/New_York", "30 */1 * * *", "2026-11-01", "00:30-04 01:30-04 01:30-05 02:30-05 03:30-05 04:30-05")]

    // Lord Howe Island: 4 October, 02:00 becomes 02:30. 5 April, 02:00 becomes 01:30.
    [InlineData("Australia/Lord_Howe", "15 2 * * *", "2026-10-04", "02:30+11")]
    [InlineData("Australia/Lord_Howe", "45 1 * * *", "2026-04-05", "01:45+11")]
    [InlineData("Australia/Lord_Howe", "*/15 1 * * *", "2026-04-05",
        "01:00+11 01:15+11 01:30+11 01:45+11 01:30+10:30 01:45+10:30")]
    public void A_job_runs_at_these_times_when_the_clocks_change(
        string zone, string expression, string day, string expected)
    {
        TimeZoneInfo timeZone = TimeZoneInfo.FindSystemTimeZoneById(zone);
        DateTime midnight = DateTime.ParseExact(day, "yyyy-MM-dd", CultureInfo.InvariantCulture);
        DateTimeOffset moment = new DateTimeOffset(midnight, timeZone.GetUtcOffset(midnight)).AddTicks(-1);
        Assert.True(JobTiming.TryRead(expression, zone, moment, out JobTiming? timing, out _));

        List<string> times = [];
        while (timing.Next(moment, moment) is { } next
            && TimeZoneInfo.ConvertTime(next, timeZone) is var local
            && local < new DateTimeOffset(midnight.AddHours(4.75), local.Offset))
        {
            times.Add(Describe(local));
            moment = next;
        }

        Assert.Equal(expected, string.Join(' ', times));
    }

    private static string Describe(DateTimeOffset time)
    {
        string zone = time.ToString("zzz", CultureInfo.InvariantCulture).Replace(":00", "", StringComparison.Ordinal);
        return time.ToString("HH:mm", CultureInfo.InvariantCulture) + zone;
    }
}
