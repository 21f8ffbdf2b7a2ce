using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The lease of the leader, or of a node that runs. Its holder changes it again and again.</summary>
public class LeaseRow : TableRow
{
    private const int LongestName = 200;

    public required virtual string Name { get; init; }

    /// <summary>Rises with each change.</summary>
    public required virtual long Version { get; init; }

    /// <summary>The version with which the holder took the lease.</summary>
    public required virtual long Epoch { get; init; }

    /// <summary>A random text for each holder; empty when nobody holds the lease.</summary>
    public required virtual string Holder { get; init; }

    /// <summary>How long the holder can be silent before others take the lease.</summary>
    public required virtual long Milliseconds { get; init; }

    /// <summary>The node of the holder as a JSON object; null for no node.</summary>
    public virtual string? Node { get; init; }

    internal static void Configure(EntityTypeBuilder<LeaseRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaLeases");
        table.HasKey(lease => lease.Name);
        table.Property(lease => lease.Name).HasMaxLength(LongestName);
    }
}
