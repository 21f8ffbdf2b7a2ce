using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace OrderSystem.Storage;

/// <summary>The shop's tables, and Catga's tables for the outbox, replies, jobs and leases.</summary>
internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<OrderRow> Orders => Set<OrderRow>();

    public DbSet<LaneRow> Lanes => Set<LaneRow>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<OrderRow>(order =>
        {
            order.HasKey(row => row.Number);
            order.HasIndex(row => row.Id).IsUnique();
            order.HasIndex(row => row.CustomerId);
            order.Property(row => row.Status).HasConversion<string>();
        });
        modelBuilder.UseCatga();
    }
}
