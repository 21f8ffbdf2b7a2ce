// An event has three handlers. The second one changes rows and fails twice, and the third one saves.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());
await InScopeAsync(app, (Shop shop) =>
{
    shop.AddRange(new Order { Total = 100 }, new Order { Total = 0 });
    return shop.SaveChangesAsync();
});

await app.DeliverAsync(new Placed());

int[] totals = await app.TotalsAsync();
Assert.Equal([90, 1, 10], totals);

record Placed : INotification;

[Transactional]
class Attempts(Shop shop) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => (await shop.Orders.FindAsync(2))!.Total++;
}

[Transactional]
class Charges(Shop shop) : INotificationHandler<Placed>
{
    private static int _attempts;

    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        (await shop.Orders.FindAsync(1))!.Total -= 10;
        shop.Add(new Order { Total = 10 });
        if (++_attempts < 3)
            throw new IOException("The bank is away.");
    }
}

class Saves(Shop shop) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => await shop.SaveChangesAsync();
}
