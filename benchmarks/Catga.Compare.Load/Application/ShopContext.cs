using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Catga.Compare.Load.Application;

/// <summary>The application's database, with the tables of Catga.</summary>
public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Parcel> Parcels => Set<Parcel>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>What a command saves.</summary>
public sealed record Order(long Id, string Item);

/// <summary>What the handler of an event or enqueued command saves.</summary>
public sealed record Parcel(long Id, string Street);
