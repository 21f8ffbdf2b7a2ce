using Catga.Dispatch;

namespace Catga.Jobs;

/// <summary>
/// Sends the command of this handler at certain times. Each run takes effect once, however many replicas run.
/// </summary>
/// <remarks>
/// The command must not need values. To schedule a command with values, or the same command several times, call
/// <c>AddSchedule</c> instead. <c>AddJobs</c> starts the scheduler.
/// </remarks>
/// <param name="schedule">
/// A cron expression with five fields, or with six if it begins with seconds; or an interval, such as <c>00:00:30</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[NeedsCall(typeof(IJobScheduler), "AddJobs()")]
public sealed class ScheduleAttribute(string schedule) : Attribute
{
    /// <summary>The cron expression or the interval.</summary>
    public string Schedule { get; } = schedule;

    /// <summary>The time zone of the cron expression, by its IANA name.</summary>
    /// <value>Default: <c>UTC</c>. The time zone of the server has no effect.</value>
    public string TimeZone { get; set; } = "UTC";

    /// <summary>The unique name of the job.</summary>
    /// <value>Default: the name of the command.</value>
    public string? Name { get; set; }

    /// <summary>How many minutes late a run may start. A later run is recorded as missed.</summary>
    /// <value>At least 1. Default: 60.</value>
    public int CatchUpMinutes { get; set; } = 60;

    /// <summary>Whether all missed runs are made up for, at most the last 100, and not only the newest one.</summary>
    /// <value>Default: false.</value>
    public bool RunsAllMissed { get; set; }

    /// <summary>How often a failed run is attempted in total, as long as the next run is not due.</summary>
    /// <value>At least 1. Default: 3, or with the defaults of version 2 as many as other runs of the handler.</value>
    public int MaxAttempts { get => ChosenAttempts ?? JobSchedule.DefaultAttempts; set => ChosenAttempts = value; }

    internal int? ChosenAttempts { get; private set; }
}
