using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The reply to a handled message, stored so that a duplicate gets the same reply.</summary>
public class ReplyRow : TableRow
{
    /// <summary>The value of <see cref="ReplyKey.Id"/>.</summary>
    public required virtual Guid Id { get; init; }

    public required virtual string MessageName { get; init; }

    public required virtual Guid MessageId { get; init; }

    /// <summary>The SHA-256 digest of the message; null when its content is not compared.</summary>
    public virtual byte[]? Digest { get; init; }

    /// <summary>The response as JSON; null while the handler runs, and after a failed result.</summary>
    public virtual string? Response { get; init; }

    /// <summary>The error as JSON; null while the handler runs, and after a success.</summary>
    public virtual string? Error { get; init; }

    public required virtual DateTime ExpiresAt { get; init; }

    internal static void Configure(EntityTypeBuilder<ReplyRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaReplies");
        table.HasKey(reply => reply.Id);
        table.HasIndex(reply => reply.ExpiresAt);
        table.Property(reply => reply.Id).ValueGeneratedNever();
        table.Property(reply => reply.ExpiresAt).HasConversion<UtcConverter>();
    }
}
