// A handler tries a discount on a tracked entity without saving it, and enqueues an event.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.SendAsync(new Quote());

await UntilAsync("the event arrives", () => QuotedHandler.Total == 90);
Assert.Equal(100, Assert.Single(await app.TotalsAsync()));
Assert.Equal(0, Logged("Error", "Quote"));

record Quote : ICommand;

record Quoted(int Total) : INotification;

[UsesOutbox]
class QuoteHandler(Shop shop, IOutbox outbox) : IRequestHandler<Quote>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Quote quote, CancellationToken cancellationToken)
    {
        Order order = shop.Add(new Order { Total = 100 }).Entity;
        await shop.SaveChangesAsync(cancellationToken);
        outbox.Enqueue(new Quoted(order.Total -= 10));
        return Unit.Value;
    }
}

class QuotedHandler : INotificationHandler<Quoted>
{
    public static volatile int Total;

    public async ValueTask HandleAsync(Quoted quoted, CancellationToken cancellationToken) => Total = quoted.Total;
}
