// A request enqueues an event and a delayed command in the database of its tenant, which has a worker of its own.
// Uses: Shop
string north = NewSqlite();
WebApplication worker = Build(north);
await InScopeAsync(worker, (Shop shop) => shop.Database.EnsureCreatedAsync());
WebApplication web = await StartAsync<Shop>(Build(NewSqlite()));
await using AsyncServiceScope scope = web.Services.CreateAsyncScope();
scope.ServiceProvider.GetRequiredService<Tenant>().Database = north;

Assert.True((await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new Place())).IsSuccess);
await StartAsync(worker);

await UntilAsync("the worker has handled both", async () => (await worker.TotalsAsync()).Sum() == 11);

static WebApplication Build(string database)
{
    WebApplicationBuilder builder = CreateBuilder("Catga:Database:TenantsHaveWorkers=true");
    builder.Services.AddScoped(_ => new Tenant { Database = database })
        .AddDbContext<Shop>((services, options) => options.UseSqlite(services.GetRequiredService<Tenant>().Database))
        .AddCatga().AddCatgaEntityFramework<Shop>().AddOutboxRelay().AddJobs();
    return builder.Build();
}

record Place : ICommand;

record Remind : ICommand<int>;

record Placed : INotification;

class Tenant
{
    public required string Database { get; set; }
}

[Transactional, UsesOutbox]
class PlaceHandler(IOutbox outbox, IJobScheduler jobs) : IRequestHandler<Place>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Place place, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Placed());
        Assert.True((await jobs.SendAtAsync(new Remind(), DateTimeOffset.UtcNow)).IsSuccess);
        return Unit.Value;
    }
}

class Books(Shop shop) : INotificationHandler<Placed>, IRequestHandler<Remind, int>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => await AddAsync(1);

    public async ValueTask<CatgaResult<int>> HandleAsync(Remind remind, CancellationToken cancellationToken) => await AddAsync(10);

    private Task<int> AddAsync(int total) => shop.Add(new Order { Total = total }).Context.SaveChangesAsync();
}
