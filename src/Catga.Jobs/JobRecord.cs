using System.Text.Json.Serialization;

namespace Catga.Jobs;

/// <summary>The stored form of a job, which is a command with a schedule.</summary>
public sealed record JobRecord
{
    /// <summary>The unique name of the job.</summary>
    public required string Name { get; init; }

    /// <summary>The name of the command. See <see cref="MessageNameAttribute"/>.</summary>
    public required string Message { get; init; }

    /// <summary>The command as JSON.</summary>
    public required string Content { get; init; }

    /// <summary>A cron expression, or an interval such as <c>00:00:30</c>.</summary>
    public required string Schedule { get; init; }

    /// <summary>The IANA time zone name for the cron expression.</summary>
    /// <value>Default: <c>UTC</c>.</value>
    public string TimeZone { get; init; } = "UTC";

    /// <summary>Whether the job was created at run time instead of being declared in application code.</summary>
    public bool IsCreatedAtRunTime { get; init; }

    /// <summary>The tenant that has saved the job. Only <c>IJobScheduler.ReadJobsAsync</c> populates it.</summary>
    /// <value>Null if the job has no tenant, and empty if it comes from an HTTP request that lacked one.</value>
    [JsonIgnore]
    public string? Tenant { get; init; }

    /// <summary>Whether an operator has paused the job.</summary>
    public bool IsPaused { get; init; }

    /// <summary>When the next run is due.</summary>
    /// <value>Null while the job is paused, or if its schedule has ended.</value>
    public DateTimeOffset? NextRun { get; init; }

    /// <summary>The ID of the newest run; null if there was none.</summary>
    public Guid? LastRunId { get; init; }

    /// <summary>How late a run may start. A later run is recorded as missed.</summary>
    /// <value>Default: 1 hour.</value>
    public TimeSpan CatchUpWithin { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Whether to catch up on all missed runs, up to the last 100, instead of only the latest one.</summary>
    public bool RunsAllMissed { get; init; }

    /// <summary>The maximum number of attempts for each run, including the first.</summary>
    /// <value>Default: 3.</value>
    public int MaxAttempts { get; init; } = 3;

    /// <summary>
    /// The number of times this record has changed. A store rejects a change based on an older version.
    /// </summary>
    /// <value>0 for a record that is not stored yet.</value>
    public long Version { get; init; }
}
