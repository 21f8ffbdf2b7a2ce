using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace DatabaseHub;

internal sealed class HubContext(DbContextOptions<HubContext> options) : DbContext(options)
{
    public DbSet<Receipt> Receipts => Set<Receipt>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>A text that a device has acknowledged. It is not unique, so a test sees a command that runs twice.</summary>
internal sealed class Receipt
{
    public long Id { get; init; }

    public required string Text { get; init; }
}
