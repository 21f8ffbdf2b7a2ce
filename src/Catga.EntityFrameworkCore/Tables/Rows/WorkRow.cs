using System.Data.Common;
using System.Text.Json;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A run in a queue, in the database.</summary>
public class WorkRow : TableRow
{
    private const int MaxJobNameLength = 200;
    private const int MaxNameLength = 64;

    public required virtual Guid Id { get; init; }

    public required virtual string Queue { get; init; }

    /// <summary>What the run needs next. It is derived from the other columns and used by the indexes.</summary>
    public required virtual int Stage { get; init; }

    /// <summary>The numeric value of the <see cref="JobRunState"/>.</summary>
    public required virtual int State { get; init; }

    /// <summary>1 if the run is waiting after a failure; otherwise 0.</summary>
    public virtual int Retried { get; init; }

    /// <summary>The job name; null for other runs.</summary>
    public virtual string? Job { get; init; }

    public required virtual string Message { get; init; }

    public required virtual string Content { get; init; }

    public virtual string? Headers { get; init; }

    public virtual string? Caller { get; init; }

    public virtual string? TraceParent { get; init; }

    public virtual string? Key { get; init; }

    public virtual bool HoldsKey { get; init; }

    public virtual bool HasOwnId { get; init; }

    public required virtual DateTime DueAt { get; init; }

    public required virtual DateTime StartAt { get; init; }

    public virtual int Starts { get; init; }

    public virtual int Failures { get; init; }

    public virtual string? Worker { get; init; }

    public virtual string? Node { get; init; }

    public virtual DateTime? BeganAt { get; init; }

    public virtual DateTime? EndedAt { get; init; }

    public virtual string? Error { get; init; }

    public virtual string? StackTrace { get; init; }

    public virtual long Version { get; init; }

    internal static void Configure(EntityTypeBuilder<WorkRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaWork");
        table.HasKey(run => run.Id);
        table.HasIndex(run => new { run.Stage, run.Queue, run.StartAt });
        table.HasIndex(run => new { run.State, run.Retried, run.StartAt, run.Queue, run.Stage });
        table.HasIndex(run => new { run.Key, run.Stage, run.StartAt });
        table.HasIndex(run => new { run.Job, run.DueAt });
        table.Property(run => run.Id).ValueGeneratedNever();
        table.Property(run => run.Queue).HasMaxLength(MaxNameLength);
        table.Property(run => run.Job).HasMaxLength(MaxJobNameLength);
        table.Property(run => run.Key).HasMaxLength(MaxNameLength);
        table.Property(run => run.Worker).HasMaxLength(MaxNameLength);
        table.Property(run => run.DueAt).HasConversion<UtcConverter>();
        table.Property(run => run.StartAt).HasConversion<UtcConverter>();
        table.Property(run => run.BeganAt).HasConversion<UtcConverter>();
        table.Property(run => run.EndedAt).HasConversion<UtcConverter>();
        table.Property(run => run.Version).IsConcurrencyToken();
    }

    internal static WorkRow Create(JobRun run) => new()
    {
        Id = run.Id,
        Queue = run.Queue!,
        Stage = (int)run.Stage,
        State = (int)run.State,
        Retried = run.IsRetried ? 1 : 0,
        Job = run.Job.Length > 0 ? run.Job : null,
        Message = run.Message,
        Content = run.Content,
        Headers = WriteHeaders(run),
        Caller = run.Caller is null ? null : StorableText.Clean(run.Caller),
        TraceParent = run.TraceParent,
        Key = run.Key,
        HoldsKey = run.HoldsKey,
        HasOwnId = run.HasOwnId,
        DueAt = run.DueAt.UtcDateTime,
        StartAt = run.StartAt.UtcDateTime,
        Starts = run.Starts,
        Failures = run.Failures,
        Worker = run.Worker,
        Node = run.Node,
        BeganAt = run.BeganAt?.UtcDateTime,
        EndedAt = run.EndedAt?.UtcDateTime,
        Error = run.Error is null ? null : StorableText.Clean(run.Error),
        StackTrace = run.StackTrace is null ? null : StorableText.Clean(run.StackTrace),
        Version = run.Version + 1,
    };

    internal static string? WriteHeaders(JobRun run) => run.Headers is null
        ? null
        : JsonSerializer.Serialize(run.Headers.ToDictionary(), TableJson.Default.DictionaryStringString);

    internal static WorkRow Read(BatchTable table, DbDataReader row) => new()
    {
        Id = table.Read<Guid>(row, nameof(Id)),
        Queue = table.Read<string>(row, nameof(Queue)),
        Stage = table.Read<int>(row, nameof(Stage)),
        State = table.Read<int>(row, nameof(State)),
        Retried = table.Read<int>(row, nameof(Retried)),
        Job = table.Read<string?>(row, nameof(Job)),
        Message = table.Read<string>(row, nameof(Message)),
        Content = table.Read<string>(row, nameof(Content)),
        Headers = table.Read<string?>(row, nameof(Headers)),
        Caller = table.Read<string?>(row, nameof(Caller)),
        TraceParent = table.Read<string?>(row, nameof(TraceParent)),
        Key = table.Read<string?>(row, nameof(Key)),
        HoldsKey = table.Read<bool>(row, nameof(HoldsKey)),
        HasOwnId = table.Read<bool>(row, nameof(HasOwnId)),
        DueAt = table.Read<DateTime>(row, nameof(DueAt)),
        StartAt = table.Read<DateTime>(row, nameof(StartAt)),
        Starts = table.Read<int>(row, nameof(Starts)),
        Failures = table.Read<int>(row, nameof(Failures)),
        Worker = table.Read<string?>(row, nameof(Worker)),
        Node = table.Read<string?>(row, nameof(Node)),
        BeganAt = table.Read<DateTime?>(row, nameof(BeganAt)),
        EndedAt = table.Read<DateTime?>(row, nameof(EndedAt)),
        Error = table.Read<string?>(row, nameof(Error)),
        StackTrace = table.Read<string?>(row, nameof(StackTrace)),
        Version = table.Read<long>(row, nameof(Version)),
    };

    internal JobRun ToRun() => new()
    {
        Id = Id,
        Queue = Queue,
        State = (JobRunState)State,
        IsBlocked = Stage == (int)RunStage.Blocked,
        Job = Job ?? "",
        Message = Message,
        Content = Content,
        Headers =
            Headers is null ? null : JsonSerializer.Deserialize(Headers, TableJson.Default.DictionaryStringString),
        Caller = Caller,
        TraceParent = TraceParent,
        Key = Key,
        HoldsKey = HoldsKey,
        HasOwnId = HasOwnId,
        DueAt = new DateTimeOffset(DueAt),
        StartAt = new DateTimeOffset(StartAt),
        Starts = Starts,
        Failures = Failures,
        Worker = Worker,
        Node = Node,
        BeganAt = BeganAt is { } began ? new DateTimeOffset(began) : null,
        EndedAt = EndedAt is { } ended ? new DateTimeOffset(ended) : null,
        Error = Error,
        StackTrace = StackTrace,
        Version = Version,
    };
}
