using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The latest fencing token for a resource. Older tokens are rejected.</summary>
public class FenceRow : TableRow
{
    internal const int MaxResourceLength = 250;

    public required virtual string Resource { get; init; }

    public required virtual long Token { get; init; }

    /// <summary>When the token holder's lease on the resource expires; null if the cluster decides.</summary>
    public virtual DateTime? HeldUntil { get; init; }

    internal static void Configure(EntityTypeBuilder<FenceRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaFences");
        table.HasKey(fence => fence.Resource);
        table.Property(fence => fence.Resource).HasMaxLength(MaxResourceLength);
        table.Property(fence => fence.HeldUntil).HasConversion<UtcConverter>();
    }
}
