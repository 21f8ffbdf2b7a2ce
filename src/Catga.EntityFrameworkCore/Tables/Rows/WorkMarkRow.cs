using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A worker's heartbeat, or the lock of a queue that has keys or a limit.</summary>
/// <remarks>
/// This separate row keeps heartbeats and progress from updating a row that a handler's transaction also updates.
/// </remarks>
public class WorkMarkRow : TableRow
{
    private const int MaxNameLength = 100;

    public required virtual string Name { get; init; }

    /// <summary>The progress that a worker's handlers have reported, as JSON.</summary>
    public virtual string? Progress { get; init; }

    /// <summary>How long other processes have watched a worker without seeing a heartbeat.</summary>
    public virtual int SilentMilliseconds { get; init; }

    public virtual long Version { get; init; }

    internal static void Configure(EntityTypeBuilder<WorkMarkRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaWorkers");
        table.HasKey(record => record.Name);
        table.Property(record => record.Name).HasMaxLength(MaxNameLength);
        table.Property(record => record.Version).IsConcurrencyToken();
    }

    internal static WorkMarkRow Create(CoordinationRecord record) => new()
    {
        Name = record.Name,
        Progress = record.Progress,
        SilentMilliseconds = record.SilentMilliseconds,
        Version = record.Version + 1,
    };
}
