// A handler that has saved its row does not run again when its neighbour fails.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed());

Assert.Equal([1, 2], (await app.TotalsAsync()).ToList());

record Placed : INotification;

class First(Shop shop, ILogger<First> logger) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        shop.Add(new Order { Total = 1 });
        logger.LogInformation("Saved {Count} rows", await shop.SaveChangesAsync(cancellationToken));
    }
}

class Second(Shop shop, ReceivedMessage message) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        shop.Add(new Order { Total = message.Attempt > 1 ? 2 : throw new IOException() });
        await shop.SaveChangesAsync(cancellationToken);
    }
}
