// A transactional handler adds to an audit context, which its caller saves afterwards.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddDbContext<Audit>(options => options.UseSqlite(NewSqlite())).AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());
await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
Audit audit = scope.ServiceProvider.GetRequiredService<Audit>();
await audit.Database.EnsureCreatedAsync();

Assert.True((await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new Place())).IsSuccess);

Assert.Equal(1, await audit.SaveChangesAsync());
Assert.Single(await app.TotalsAsync());

record Place : ICommand;

class Audit(DbContextOptions<Audit> options) : DbContext(options)
{
    public DbSet<Order> Copies => Set<Order>();
}

[Transactional]
class PlaceHandler(Shop shop, Audit audit) : IRequestHandler<Place>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Place place, CancellationToken cancellationToken)
    {
        shop.Add(new Order());
        audit.Add(new Order());
        return Unit.Value;
    }
}
