// A process whose scheduler has not begun yet does not report that no replica takes an overdue run.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite()).AddJobs();
await using WebApplication app = builder.Build();
await InScopeAsync(app, (Shop shop) => shop.Database.EnsureCreatedAsync());
IJobScheduler jobs = app.Services.GetRequiredService<IJobScheduler>();
Assert.True((await jobs.SendAtAsync(new Remind(), DateTimeOffset.UnixEpoch)).IsSuccess);

QueueStatus scheduler = Assert.Single((await jobs.ReadQueuesAsync()).Value);

Assert.Equal((1, null), (scheduler.Due, scheduler.Problem));

record Remind : ICommand;

class RemindHandler : IRequestHandler<Remind>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind remind, CancellationToken cancellationToken) => Unit.Value;
}
