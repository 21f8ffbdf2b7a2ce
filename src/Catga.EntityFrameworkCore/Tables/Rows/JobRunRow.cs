using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>
/// A run without a queue, which an earlier release has stored. Catga moves it to <see cref="WorkRow"/>.
/// </summary>
/// <remarks>
/// The table stays in the model, because a migration would otherwise drop it before its runs are moved.
/// </remarks>
public class JobRunRow : TableRow
{
    private const int MaxNameLength = 200;

    public required virtual Guid Id { get; init; }

    /// <summary>The job name; empty for a delayed command.</summary>
    public required virtual string Job { get; init; }

    public required virtual string Message { get; init; }

    public required virtual string Content { get; init; }

    public required virtual DateTime DueAt { get; init; }

    public required virtual DateTime StartAt { get; init; }

    public required virtual JobRunState State { get; init; }

    public virtual int Starts { get; init; }

    public virtual int Failures { get; init; }

    public virtual long CommitIndex { get; init; }

    public virtual string? Node { get; init; }

    public virtual DateTime? BeganAt { get; init; }

    public virtual DateTime? EndedAt { get; init; }

    public virtual string? Error { get; init; }

    public virtual long Version { get; init; }

    internal static void Configure(EntityTypeBuilder<JobRunRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaJobRuns");
        table.HasKey(run => run.Id);
        table.HasIndex(run => new { run.State, run.StartAt });
        table.HasIndex(run => new { run.Job, run.DueAt });
        table.Property(run => run.Id).ValueGeneratedNever();
        table.Property(run => run.Job).HasMaxLength(MaxNameLength);
        table.Property(run => run.DueAt).HasConversion<UtcConverter>();
        table.Property(run => run.StartAt).HasConversion<UtcConverter>();
        table.Property(run => run.BeganAt).HasConversion<UtcConverter>();
        table.Property(run => run.EndedAt).HasConversion<UtcConverter>();
        table.Property(run => run.Version).IsConcurrencyToken();
    }

    internal static JobRunRow Create(JobRun run) => new()
    {
        Id = run.Id,
        Job = run.Job,
        Message = run.Message,
        Content = run.Content,
        DueAt = run.DueAt.UtcDateTime,
        StartAt = run.StartAt.UtcDateTime,
        State = run.State,
        Starts = run.Starts,
        Failures = run.Failures,
        CommitIndex = run.CommitIndex,
        Node = run.Node,
        BeganAt = run.BeganAt?.UtcDateTime,
        EndedAt = run.EndedAt?.UtcDateTime,
        Error = new PackedRunError(run.Error, run.StackTrace, run.TraceParent).Format(),
        Version = run.Version + 1,
    };

    internal JobRun ToRun() => ToRun(PackedRunError.Parse(Error));

    private JobRun ToRun(PackedRunError packed) => new()
    {
        Id = Id,
        Job = Job,
        Message = Message,
        Content = Content,
        DueAt = new DateTimeOffset(DueAt),
        StartAt = new DateTimeOffset(StartAt),
        State = State,
        Starts = Starts,
        Failures = Failures,
        CommitIndex = CommitIndex,
        Node = Node,
        BeganAt = BeganAt is { } began ? new DateTimeOffset(began) : null,
        EndedAt = EndedAt is { } ended ? new DateTimeOffset(ended) : null,
        Error = packed.Error,
        StackTrace = packed.StackTrace,
        TraceParent = packed.TraceParent,
        Version = Version,
    };
}
