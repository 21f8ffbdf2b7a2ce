using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The lease of the leader or of a running node. Its holder renews it repeatedly.</summary>
public class LeaseRow : TableRow
{
    private const int MaxNameLength = 200;

    public required virtual string Name { get; init; }

    /// <summary>Increases with each change.</summary>
    public required virtual long Version { get; init; }

    /// <summary>The version at which the holder acquired the lease.</summary>
    public required virtual long Epoch { get; init; }

    /// <summary>A random string that identifies the holder; empty if the lease is not held.</summary>
    public required virtual string Holder { get; init; }

    /// <summary>How long the holder can be unresponsive before another node acquires the lease.</summary>
    public required virtual long Milliseconds { get; init; }

    /// <summary>The holder's node as a JSON object; null if there is none.</summary>
    public virtual string? Node { get; init; }

    internal static void Configure(EntityTypeBuilder<LeaseRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaLeases");
        table.HasKey(lease => lease.Name);
        table.Property(lease => lease.Name).HasMaxLength(MaxNameLength);
    }
}
