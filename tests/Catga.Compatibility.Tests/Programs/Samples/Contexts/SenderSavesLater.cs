// The sender of a command with an id saves what its handler has added.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());
await using AsyncServiceScope scope = app.Services.CreateAsyncScope();

Assert.True((await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new Place(Guid.NewGuid()))).IsSuccess);
await scope.ServiceProvider.GetRequiredService<Shop>().SaveChangesAsync();

Assert.Single(await app.TotalsAsync());

record Place(Guid MessageId) : ICommand<Order>, IIdentified;

[HandledOnce]
class PlaceHandler(Shop shop) : IRequestHandler<Place, Order>
{
    public async ValueTask<CatgaResult<Order>> HandleAsync(Place place, CancellationToken cancellationToken) =>
        shop.Add(new Order()).Entity;
}
