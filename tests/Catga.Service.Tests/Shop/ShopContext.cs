using Catga.EntityFrameworkCore;

namespace Catga.Service.Tests.Shop;

internal interface IShop
{
    DbSet<Order> Orders { get; }
}

internal class ShopContext : DbContext, IShop
{
    public ShopContext(DbContextOptions<ShopContext> options)
        : base(options)
    {
    }

    protected ShopContext(DbContextOptions options)
        : base(options)
    {
    }

    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga();
}

/// <summary>The context of another module, without the tables of Catga.</summary>
internal sealed class StockContext(DbContextOptions<StockContext> options) : DbContext(options)
{
    public DbSet<Reservation> Reservations => Set<Reservation>();
}

/// <summary>The context of another service.</summary>
internal sealed class BillingContext(DbContextOptions<BillingContext> options) : ShopContext(options);

internal sealed class Order
{
    public Guid Id { get; init; } = Guid.NewGuid();

    public required string Item { get; init; }
}

internal sealed class Reservation
{
    public Guid Id { get; init; } = Guid.NewGuid();
}
