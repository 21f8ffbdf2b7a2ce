// With the first tables, the message stays in the outbox, and the relay moves to the worker.
// Release: afc9352
// Uses: Works
Desk.Version = 1;
string database = await NewPostgresAsync();
WebApplication web = await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Audit>());
await web.PlaceAsync(1, first: 100);
await web.RelayedAsync();
await LaunchAsync(database, "Worker", services => services.AddNotificationHandler<Placed, Mail>());

await web.PlaceAsync(5);
await web.RelayedAsync();

Assert.Equal(11, (await web.RowsAsync()).Length);

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}

class Audit(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Audit {placed.Order}");
    }
}
