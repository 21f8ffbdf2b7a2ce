// The handler of a command with an id leaves the save to its sender. That is refused, because a crash would lose the row.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());
await using AsyncServiceScope scope = app.Services.CreateAsyncScope();

Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
    await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new Place(Guid.NewGuid())));

Assert.Contains("SaveChangesAsync", refusal.Message);
Assert.Empty(await app.TotalsAsync());

record Place(Guid MessageId) : ICommand<Order>, IIdentified;

[HandledOnce]
class PlaceHandler(Shop shop) : IRequestHandler<Place, Order>
{
    public async ValueTask<CatgaResult<Order>> HandleAsync(Place place, CancellationToken cancellationToken) =>
        shop.Add(new Order()).Entity;
}
