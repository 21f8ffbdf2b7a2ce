using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace RelayNode;

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
