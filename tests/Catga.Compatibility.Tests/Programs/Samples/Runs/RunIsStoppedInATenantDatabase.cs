// A stop in a tenant's database does not change which handlers get the events of the main database.
// Uses: Works
(string main, string tenant) = (NewSqlite(), NewSqlite());
AsyncLocal<string?> current = new();
await (await LaunchWorkerAsync()).StopAsync();
WebApplication own = await LaunchAsync(tenant);
Guid run = await own.Jobs().SendAtAsync(new Place(0, 0, null), DateTimeOffset.UtcNow.AddDays(1)).OkAsync();

WebApplicationBuilder builder = CreateBuilder("Catga:Database:TenantsHaveWorkers=true");
builder.Services.AddDbContext<Desk>(options => options.UseSqlite(current.Value ?? main));
builder.Services.AddCatga().AddMessage<Placed>().WithDatabase<Desk>();
WebApplication web = await StartAsync(builder.Build());

current.Value = tenant;
await web.Jobs().StopRunAsync(run).OkAsync();
current.Value = null;
await web.PlaceAsync(1);
await web.RelayedAsync();

Assert.Equal(JobRunState.Cancelled, (await own.FindAsync(run)).State);
Assert.Single(await web.Jobs().FindRunsAsync(new() { State = JobRunState.Waiting }).OkAsync());
await LaunchWorkerAsync();
await UntilAsync("the worker handles the event", async () => await web.RowsAsync() is ["shipped 0"]);

Task<WebApplication> LaunchWorkerAsync() => LaunchAsync(
    main, "Worker", services => services.AddCatga().AddNotificationHandler<Placed, Shipping>());

[NotRegistered]
class Shipping(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => desk.Write($"shipped {placed.Order}");
}
