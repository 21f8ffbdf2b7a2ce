using Catga.EntityFrameworkCore;

namespace Catga.Service.Tests.Events.Shop;

internal class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Note>();
}

internal sealed record Note(Guid Id, string Text);
