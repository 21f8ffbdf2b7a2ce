using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The heartbeat of a worker, or the turn of a queue with keys or a limit.</summary>
/// <remarks>So neither heartbeats nor progress change a row that the transaction of a handler changes too.</remarks>
public class WorkMarkRow : TableRow
{
    private const int LongestName = 100;

    public required virtual string Name { get; init; }

    /// <summary>What the handlers of a worker have reported, as JSON.</summary>
    public virtual string? Progress { get; init; }

    /// <summary>How long other processes have watched a worker without seeing a heartbeat.</summary>
    public virtual int SilentMilliseconds { get; init; }

    public virtual long Version { get; init; }

    internal static void Configure(EntityTypeBuilder<WorkMarkRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaWorkers");
        table.HasKey(mark => mark.Name);
        table.Property(mark => mark.Name).HasMaxLength(LongestName);
        table.Property(mark => mark.Version).IsConcurrencyToken();
    }

    internal static WorkMarkRow Create(WorkMark mark) => new()
    {
        Name = mark.Name,
        Progress = mark.Progress,
        SilentMilliseconds = mark.SilentMilliseconds,
        Version = mark.Version + 1,
    };
}
