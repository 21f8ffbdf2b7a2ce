// [Transactional] saves the changes of a handler of an event, also with the individual calls.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed());

Assert.Single(await app.TotalsAsync());

record Placed : INotification;

[Transactional]
class Billing(Shop shop) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => shop.Add(new Order());
}
