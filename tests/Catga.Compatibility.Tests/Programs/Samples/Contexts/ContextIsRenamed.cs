// A service that receives a command starts with another class of context for the same tables.
// Release: 19c72f5
// Uses: Shop
using Catga.Cluster;

string database = NewSqlite();

await StartWithAsync<Shop>();
WebApplication renamed = await StartWithAsync<Store>();

Assert.Equal(Unit.Value, await renamed.SendAsync(new Ship()));

Task<WebApplication> StartWithAsync<TContext>()
    where TContext : DbContext
{
    WebApplicationBuilder builder = CreateBuilder();
    builder.Services.AddDbContext<TContext>(options => options.UseSqlite(database))
        .AddCatga().AddCatgaEntityFramework<TContext>().AddMessageReceiver();
    return StartAsync<TContext>(builder.Build());
}

class Store(DbContextOptions<Store> options) : Shop(options);

[FromBus]
record Ship : ICommand;

[Transactional]
class ShipHandler : IRequestHandler<Ship>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Ship ship, CancellationToken cancellationToken) => Unit.Value;
}
