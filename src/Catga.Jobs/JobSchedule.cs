using System.Globalization;

namespace Catga.Jobs;

/// <summary>Specifies when a job runs, and what happens when a run fails or is missed.</summary>
/// <param name="Text">
/// A cron expression with five fields, or six if the first is seconds; or an interval, such as <c>00:00:30</c>.
/// </param>
public sealed record JobSchedule(string Text)
{
    internal const int DefaultAttempts = 3;

    /// <summary>10,000 days. The tables store the time in seconds, as a 32-bit number.</summary>
    internal const int UnlimitedMinutes = 14_400_000;

    /// <summary>The IANA time zone of the cron expression.</summary>
    /// <value>Default: <c>UTC</c>. The server's time zone has no effect.</value>
    public string TimeZone { get; init; } = "UTC";

    /// <summary>How late a run may start. A later run is recorded as missed.</summary>
    /// <value>More than zero. Default: 10,000 days, so a run can start until the next one is due.</value>
    public TimeSpan CatchUpWithin { get; init; } = TimeSpan.FromMinutes(UnlimitedMinutes);

    /// <summary>Whether all missed runs (at most the last 100) are executed, instead of only the latest.</summary>
    /// <value>Default: false.</value>
    public bool RunsAllMissed { get; init; }

    /// <summary>The maximum number of attempts, including the first. Retries stop when the next run is due.</summary>
    /// <value>At least 1. Default: the same as for the handler's other runs.</value>
    public int MaxAttempts { get => ChosenAttempts ?? DefaultAttempts; init => ChosenAttempts = value; }

    internal int? ChosenAttempts { get; init; }

    /// <summary>Creates a schedule with a fixed interval.</summary>
    /// <param name="interval">The interval between runs; at least 1 second.</param>
    /// <returns>The schedule.</returns>
    public static JobSchedule Every(TimeSpan interval) => new(interval.ToString("c", CultureInfo.InvariantCulture));
}
