using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A job in the database.</summary>
public class JobRow : TableRow
{
    private const int MaxNameLength = 200;

    /// <summary>A digest of the name.</summary>
    public required virtual Guid Id { get; init; }

    public required virtual string Name { get; init; }

    public required virtual string Message { get; init; }

    public required virtual string Content { get; init; }

    public required virtual string Schedule { get; init; }

    public required virtual string TimeZone { get; init; }

    public virtual bool IsCreatedAtRunTime { get; init; }

    public virtual bool IsPaused { get; init; }

    public virtual DateTime? NextRun { get; init; }

    public virtual Guid? LastRunId { get; init; }

    public virtual int CatchUpSeconds { get; init; }

    public virtual bool RunsAllMissed { get; init; }

    public virtual int MaxAttempts { get; init; }

    public virtual long Version { get; init; }

    internal static void Configure(EntityTypeBuilder<JobRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaJobs");
        table.HasKey(job => job.Id);
        table.HasIndex(job => job.Name);
        table.HasIndex(job => job.NextRun);
        table.Property(job => job.Id).ValueGeneratedNever();
        table.Property(job => job.Name).HasMaxLength(MaxNameLength);
        table.Property(job => job.NextRun).HasConversion<UtcConverter>();
        table.Property(job => job.Version).IsConcurrencyToken();
    }

    internal static JobRow Create(JobRecord job) => new()
    {
        Id = TextHashId.Of(job.Name),
        Name = job.Name,
        Message = job.Message,
        Content = job.Content,
        Schedule = job.Schedule,
        TimeZone = job.TimeZone,
        IsCreatedAtRunTime = job.IsCreatedAtRunTime,
        IsPaused = job.IsPaused,
        NextRun = job.NextRun?.UtcDateTime,
        LastRunId = job.LastRunId,
        CatchUpSeconds = (int)job.CatchUpWithin.TotalSeconds,
        RunsAllMissed = job.RunsAllMissed,
        MaxAttempts = job.MaxAttempts,
        Version = job.Version + 1,
    };

    internal JobRecord ToJob() => new()
    {
        Name = Name,
        Message = Message,
        Content = Content,
        Schedule = Schedule,
        TimeZone = TimeZone,
        IsCreatedAtRunTime = IsCreatedAtRunTime,
        IsPaused = IsPaused,
        NextRun = NextRun is { } next ? new DateTimeOffset(next) : null,
        LastRunId = LastRunId,
        CatchUpWithin = TimeSpan.FromSeconds(CatchUpSeconds),
        RunsAllMissed = RunsAllMissed,
        MaxAttempts = MaxAttempts,
        Version = Version,
    };
}
