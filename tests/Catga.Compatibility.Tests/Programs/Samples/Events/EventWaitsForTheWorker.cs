// The web process keeps the events of a worker that is down, in their order.
// Uses: Works
using Catga.Testing;

foreach (string database in new[] { await NewPostgresAsync(), await NewMariaDbAsync() })
{
    await (await LaunchAsync(database, "Worker", services => services.AddCatga())).StopAsync();
    WebApplication web = await LaunchAsync(database, "Web", _ => { });
    await web.PlaceAsync(20, "key");
    await web.RelayedAsync();
    await web.StopAsync();

    WebApplication worker = await LaunchAsync(database, "Worker", services => services.AddCatga());
    await worker.PlaceAsync(5, "key", first: 20);
    await worker.RelayedAsync();
    await worker.Services.RunUntilIdleAsync();

    Assert.Equal(Enumerable.Range(0, 25).Select(order => $"Mail {order}"), await worker.RowsAsync());
}

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}
