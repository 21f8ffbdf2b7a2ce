// A handler that ignores an error of PostgreSQL fails, whatever work the rollback takes with it.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(await NewPostgresAsync()).AddJobs().AddMessage<Placed>();
WebApplication app = await StartAsync<Shop>(builder.Build());

foreach (string work in (string[])["nothing", "save", "statement", "query", "event", "delayed command"])
    await Assert.ThrowsAsync<DbUpdateException>(() => app.SendAsync(new Work(work)));

record Work(string Kind) : ICommand;

record Placed : INotification;

[Transactional, UsesOutbox]
class WorkHandler(Shop shop, IOutbox outbox, IJobScheduler jobs) : IRequestHandler<Work>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Work work, CancellationToken cancellationToken)
    {
        const string Insert = """INSERT INTO "Orders" VALUES (1, 10) RETURNING *""";
        object done = work.Kind switch
        {
            "nothing" => work,
            "save" => await shop.Add(new Order()).Context.SaveChangesAsync(),
            "statement" => await shop.Database.ExecuteSqlRawAsync(Insert),
            "query" => await shop.Orders.FromSqlRaw(Insert).ToListAsync(),
            "event" => outbox.Enqueue(new Placed()),
            _ => await jobs.SendAtAsync(work, DateTimeOffset.UtcNow.AddDays(1)),
        };
        await Record.ExceptionAsync(() => shop.Database.ExecuteSqlRawAsync("SELECT 1 / 0"));
        return Unit.Value;
    }
}
