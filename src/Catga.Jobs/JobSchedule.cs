using System.Globalization;

namespace Catga.Jobs;

/// <summary>Says when a job runs, and what happens when a run fails or is missed.</summary>
/// <param name="Text">
/// A cron expression with five fields, or with six if it begins with seconds; or an interval, such as <c>00:00:30</c>.
/// </param>
public sealed record JobSchedule(string Text)
{
    internal const int DefaultAttempts = 3;

    /// <summary>The time zone of the cron expression, by its IANA name.</summary>
    /// <value>Default: <c>UTC</c>. The time zone of the server has no effect.</value>
    public string TimeZone { get; init; } = "UTC";

    /// <summary>How late a run may start. A later run is recorded as missed.</summary>
    /// <value>More than zero. Default: 1 hour.</value>
    public TimeSpan CatchUpWithin { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Whether all missed runs are made up for, at most the last 100, and not only the newest one.</summary>
    /// <value>Default: false.</value>
    public bool RunsAllMissed { get; init; }

    /// <summary>How often a failed run is attempted in total, as long as the next run is not due.</summary>
    /// <value>At least 1. Default: 3, or with the defaults of version 2 as many as other runs of the handler.</value>
    public int MaxAttempts { get => ChosenAttempts ?? DefaultAttempts; init => ChosenAttempts = value; }

    internal int? ChosenAttempts { get; init; }

    /// <summary>Creates a schedule with a fixed interval.</summary>
    /// <param name="interval">The time from one run to the next; at least 1 second.</param>
    /// <returns>The schedule.</returns>
    public static JobSchedule Every(TimeSpan interval) => new(interval.ToString("c", CultureInfo.InvariantCulture));
}
