namespace Catga.Jobs.Planning;

/// <summary>Creates and changes the records of jobs.</summary>
internal static class JobRecordFactory
{
    private const int MaxNameLength = 200;

    internal static JobRecord Create(string name, string message, string content, JobSchedule schedule) => new()
    {
        Name = name,
        Message = message,
        Content = content,
        Schedule = schedule.Text,
        TimeZone = JobTiming.NormalizeZoneName(schedule.TimeZone),
        CatchUpWithin = schedule.CatchUpWithin,
        RunsAllMissed = schedule.RunsAllMissed,
        MaxAttempts = schedule.MaxAttempts,
    };

    /// <summary>Describes the first mistake in a job, in whole sentences; null when there is none.</summary>
    internal static string? FindMistake(JobRecord job, DateTimeOffset now)
    {
        if (job.Name.Length is 0 or > MaxNameLength || job.Name.Any(char.IsControl))
            return $"The name must have 1 to {MaxNameLength} characters, and no control characters.";
        if (job.CatchUpWithin <= TimeSpan.Zero)
            return "The catch-up time must be greater than zero.";
        if (job.MaxAttempts < 1)
            return $"{nameof(JobSchedule.MaxAttempts)} must be at least 1.";
        JobTiming.TryRead(job.Schedule, job.TimeZone, now, out _, out string? mistake);
        return mistake ?? (ScheduleDoubts.Find(job.Schedule) is { } doubt
            ? $"The schedule \"{job.Schedule}\" is ambiguous: {doubt}."
            : null);
    }

    /// <summary>Combines a stored job with its new description.</summary>
    /// <returns>The record to store; null when nothing has changed.</returns>
    internal static JobRecord? Merge(JobRecord? stored, JobRecord described, DateTimeOffset now)
    {
        if (stored is null)
            return Plan(described, now);

        JobRecord merged = described with
        {
            IsPaused = stored.IsPaused,
            NextRun = stored.NextRun,
            LastRunId = stored.LastRunId,
            Version = stored.Version,
        };
        if (merged == stored)
            return null;
        return merged.Schedule == stored.Schedule && merged.TimeZone == stored.TimeZone ? merged : Plan(merged, now);
    }

    /// <summary>Calculates the next run from now.</summary>
    internal static JobRecord Plan(JobRecord job, DateTimeOffset now) => job with
    {
        NextRun = !job.IsPaused && JobTiming.TryRead(job.Schedule, job.TimeZone, now, out JobTiming? timing, out _)
            ? timing.Next(now, now)
            : null,
    };
}
