using Catga.EntityFrameworkCore;
using MediatROrders;
using Microsoft.EntityFrameworkCore;

namespace MigratedOrders;

/// <summary>The old tables, and those of Catga.</summary>
public sealed class OrdersContext(DbContextOptions<OrdersContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<HandledRequest> Requests => Set<HandledRequest>();

    public DbSet<WaitingEvent> Events => Set<WaitingEvent>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
