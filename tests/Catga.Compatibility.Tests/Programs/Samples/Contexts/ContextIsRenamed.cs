// A service that receives a command starts with another class of context for the same tables.
// It looks like another service, until it takes the name that the error gives.
// Uses: Shop
using System.Text.RegularExpressions;
using Catga.Cluster;

string database = NewSqlite();

await StartWithAsync<Shop>();
Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => StartWithAsync<Store>());
string name = Regex.Match(refusal.Message, "set Catga:Database:ServiceName to '([^']+)'").Groups[1].Value;
WebApplication renamed = await StartWithAsync<Store>($"Catga:Database:ServiceName={name}");

Assert.Equal(Unit.Value, await renamed.SendAsync(new Ship()));

Task<WebApplication> StartWithAsync<TContext>(params string[] settings)
    where TContext : DbContext
{
    WebApplicationBuilder builder = CreateBuilder(settings);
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
