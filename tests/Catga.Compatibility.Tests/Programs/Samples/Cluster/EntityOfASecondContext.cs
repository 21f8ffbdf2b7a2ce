// A [ForwardToLeader] command contains an entity that a second context of its sender tracks.
// Uses: Works
using Catga.Cluster;

WebApplicationBuilder builder = CreateNodeBuilder();
string database = NewSqlite();
builder.Services.AddDbContext<Archive>(options => options.UseSqlite(database)).AddDesk(database).AddCatga().WithDatabase<Desk>().UseLeader();
WebApplication app = await StartAsync<Desk>(builder.Build());
await UntilAsync("a leader", () => app.Services.GetRequiredService<IClusterCoordinator>().IsLeader);

foreach (bool usesDesk in (bool[])[false, true])
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    if (usesDesk)
        await scope.ServiceProvider.GetRequiredService<Desk>().Set<Row>().CountAsync();
    ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
    Folder tracked = scope.ServiceProvider.GetRequiredService<Archive>().Attach(new Folder { Id = 1 }).Entity;

    Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => sender.SendAsync(new Close(tracked)).AsTask());

    Assert.StartsWith("CATGA7910", refusal.Message);
    Assert.True((await sender.SendAsync(new Close(new() { Id = 2 }))).IsSuccess);
}

class Folder { public int Id { get; set; } }

class Archive(DbContextOptions<Archive> options) : DbContext(options)
{
    public DbSet<Folder> Folders => Set<Folder>();
}

record Close(Folder Folder) : ICommand;

[ForwardToLeader]
class CloseHandler : IRequestHandler<Close>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Close close, CancellationToken cancellationToken) => Unit.Value;
}
