using Catga.Dispatch;

namespace Catga.Jobs;

/// <summary>
/// Sends this handler's command on a schedule. Each run takes effect once, regardless of the number of replicas.
/// </summary>
/// <remarks>
/// The command must not require arguments. To schedule a command with arguments, or the same command more than once,
/// call <c>AddSchedule</c> instead. <c>AddJobs</c> starts the scheduler.
/// </remarks>
/// <param name="schedule">
/// A cron expression with five fields, or six if the first is seconds; or an interval, such as <c>00:00:30</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[RequiresRegistration(typeof(IJobScheduler), "AddJobs()")]
public sealed class ScheduleAttribute(string schedule) : Attribute
{
    /// <summary>The cron expression or the interval.</summary>
    public string Schedule { get; } = schedule;

    /// <summary>The IANA time zone of the cron expression.</summary>
    /// <value>Default: <c>UTC</c>. The server's time zone has no effect.</value>
    public string TimeZone { get; set; } = "UTC";

    /// <summary>The unique job name.</summary>
    /// <value>Default: the command name.</value>
    public string? Name { get; set; }

    /// <summary>How many minutes late a run may start. A later run is recorded as missed.</summary>
    /// <value>At least 1. Default: 14,400,000, so a run can start until the next one is due.</value>
    public int CatchUpMinutes { get; set; } = JobSchedule.UnlimitedMinutes;

    /// <summary>Whether all missed runs (at most the last 100) are executed, instead of only the latest.</summary>
    /// <value>Default: false.</value>
    public bool RunsAllMissed { get; set; }

    /// <summary>The maximum number of attempts, including the first. Retries stop when the next run is due.</summary>
    /// <value>At least 1. Default: the same as for the handler's other runs.</value>
    public int MaxAttempts { get => ChosenAttempts ?? JobSchedule.DefaultAttempts; set => ChosenAttempts = value; }

    internal int? ChosenAttempts { get; private set; }
}
