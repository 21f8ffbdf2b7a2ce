using System.Collections.Concurrent;
using Catga.EntityFrameworkCore;
using Catga.Store;
using Microsoft.EntityFrameworkCore;

namespace Catga.Engines.Tests.Shops;

/// <summary>The effects of the commands, in the store that belongs to an engine.</summary>
internal interface IOrderRepository
{
    ValueTask AddAsync(string customer, string item, CancellationToken cancellationToken);

    ValueTask<string> ListAsync(string customer, CancellationToken cancellationToken);
}

internal sealed class OrdersInMemory : IOrderRepository
{
    private readonly ConcurrentDictionary<string, string> _items = [];

    public ValueTask AddAsync(string customer, string item, CancellationToken cancellationToken)
    {
        _items.AddOrUpdate(customer, $"{item};", (_, before) => $"{before}{item};");
        return default;
    }

    public ValueTask<string> ListAsync(string customer, CancellationToken cancellationToken) =>
        new(_items.GetValueOrDefault(customer, ""));
}

internal sealed class StoredOrders(IStoreTransaction store) : IOrderRepository
{
    public async ValueTask AddAsync(string customer, string item, CancellationToken cancellationToken) =>
        store.Put(customer, $"{await ListAsync(customer, cancellationToken)}{item};");

    public ValueTask<string> ListAsync(string customer, CancellationToken cancellationToken) =>
        new(store.Get<string>(customer) ?? "");
}

internal sealed class DatabaseOrders(ShopContext database) : IOrderRepository
{
    public async ValueTask AddAsync(string customer, string item, CancellationToken cancellationToken) =>
        await database.AddAsync(new Order { Customer = customer, Item = item }, cancellationToken);

    public async ValueTask<string> ListAsync(string customer, CancellationToken cancellationToken) => string.Concat(
        await database.Set<Order>().Where(order => order.Customer == customer).OrderBy(order => order.Id)
            .Select(order => order.Item + ";").ToListAsync(cancellationToken));
}

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Order>();
}

internal sealed class Order
{
    public int Id { get; init; }

    public required string Customer { get; init; }

    public required string Item { get; init; }
}
