using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Shipping;

/// <summary>The database of this service. It also contains the messages that wait for the broker.</summary>
internal sealed class ShippingContext(DbContextOptions<ShippingContext> options) : DbContext(options)
{
    public DbSet<Parcel> Parcels => Set<Parcel>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
