// A class has [Transactional] for its command. Its method for an event begins a transaction itself.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed(1));
await app.DeliverAsync(new Placed(2));

Assert.Equal([1, 2], (await app.TotalsAsync()).ToList());

record Pay : ICommand;

record Placed(int Total) : INotification;

[Transactional]
class Billing(Shop shop) : IRequestHandler<Pay>, INotificationHandler<Placed>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Pay pay, CancellationToken cancellationToken) => Unit.Value;

    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        await using var transaction = await shop.Database.BeginTransactionAsync(cancellationToken);
        shop.Add(new Order { Total = placed.Total });
        await shop.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }
}
