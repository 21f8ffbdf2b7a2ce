using Catga.EntityFrameworkCore;

namespace Catga.Service.Tests.Events.Shop;

internal class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddCatgaTables().AddCatgaLeases().AddCatgaJobs().Entity<Note>();
}

internal sealed record Note(Guid Id, string Text);
