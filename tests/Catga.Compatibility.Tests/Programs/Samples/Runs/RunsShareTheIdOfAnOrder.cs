// An application enqueues a confirmation and delays a reminder, both with the id of the order. It repeats both calls.
// Release: 7d556ea
// Uses: Works
using Catga.Store;

Func<Task<WebApplication>>[] services =
[
    () => LaunchAsync(NewSqlite()),
    async () => await LaunchAsync(await NewPostgresAsync()),
    async () => await LaunchAsync(await NewMariaDbAsync()),
    () =>
    {
        WebApplicationBuilder builder = CreateNodeBuilder();
        builder.Configuration["Cluster:PersistentStatePath"] = builder.Environment.ContentRootPath;
        builder.Services.AddCatga().UseReplicatedStore();
        return StartAsync(builder.Build());
    },
];
foreach (Func<Task<WebApplication>> start in services)
{
    WebApplication app = await start();
    (Guid order, DateTimeOffset due) = (Guid.NewGuid(), DateTimeOffset.UtcNow);
    Seen.Clear();

    for (int call = 0; call < 2; call++)
    {
        Assert.Equal(order, await app.Jobs().EnqueueAsync(new Confirm(), order).OkAsync());
        Assert.Equal(order, await app.Jobs().SendAtAsync(new Remind(), due, order).OkAsync());
    }

    await UntilAsync("both have run", async () =>
        (await app.Jobs().FindRunsAsync(new() { State = JobRunState.Succeeded }).OkAsync()).Count == 2);
    await app.StopAsync();
    Assert.Equal(["confirmed", "reminded"], Seen.Order());
}

record Confirm : ICommand;

record Remind : ICommand;

class Mailer : IRequestHandler<Confirm>, IRequestHandler<Remind>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Confirm confirm, CancellationToken cancellationToken) => Send("confirmed");

    public ValueTask<CatgaResult<Unit>> HandleAsync(Remind remind, CancellationToken cancellationToken) => Send("reminded");

    private static ValueTask<CatgaResult<Unit>> Send(string text)
    {
        Seen.Enqueue(text);
        return new(Unit.Value);
    }
}
