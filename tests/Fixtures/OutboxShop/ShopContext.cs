using System.ComponentModel.DataAnnotations.Schema;
using Catga;
using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace OutboxShop;

/// <summary>The database of the shop. Each order must get exactly one parcel.</summary>
public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Parcel> Parcels => Set<Parcel>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>An order.</summary>
public sealed class Order
{
    public required Guid Id { get; init; }

    public required string Item { get; init; }

    /// <summary>What has happened to the order since it was last saved.</summary>
    [NotMapped]
    public ICollection<INotification> Events { get; } = [];
}

/// <summary>A parcel. An order with two parcels was delivered twice.</summary>
public sealed class Parcel
{
    public int Id { get; init; }

    public required Guid OrderId { get; init; }
}
