using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Catga.Tracker.Load;

internal sealed class Catalog(DbContextOptions<Catalog> options) : DbContext(options)
{
    public DbSet<Product> Products => Set<Product>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

internal sealed class Product
{
    public int Id { get; set; }

    public required string Name { get; set; }

    public decimal Price { get; set; }

    public int Stock { get; set; }
}
