// One handler begins a transaction, or sets a value on the context. The next one builds on that, and fails once.
// Release: 19c72f5
// Uses: Shop
string database = await NewPostgresAsync();
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddDbContext<PricedShop>(options => options.UseNpgsql(database)).AddShop(database);
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed());
await app.DeliverAsync(new Priced());

Assert.Equal([1, 2], (await app.TotalsAsync()).ToList());

record Placed : INotification;

record Priced : INotification;

class PricedShop(DbContextOptions<PricedShop> options) : Shop(options)
{
    public int Price { get; set; }
}

class Begin(Shop shop) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        await shop.Database.BeginTransactionAsync(cancellationToken);
        await shop.Add(new Order { Total = 1 }).Context.SaveChangesAsync(cancellationToken);
    }
}

class Commit(Shop shop) : INotificationHandler<Placed>
{
    private static int _attempts;

    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) =>
        (++_attempts > 1 ? shop.Database.CurrentTransaction : throw new IOException())?.Commit();
}

class FindPrice(PricedShop shop) : INotificationHandler<Priced>
{
    public async ValueTask HandleAsync(Priced priced, CancellationToken cancellationToken) => shop.Price = 2;
}

class UsePrice(PricedShop shop) : INotificationHandler<Priced>
{
    private static int _attempts;

    public async ValueTask HandleAsync(Priced priced, CancellationToken cancellationToken) =>
        await shop.Add(new Order { Total = ++_attempts > 1 ? shop.Price : throw new IOException() }).Context.SaveChangesAsync();
}
