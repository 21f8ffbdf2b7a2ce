// During a rolling update, the old relay keeps the events for the handler that the update adds.
// Uses: Works
using Catga.Testing;

string database = await NewPostgresAsync();
WebApplication old = await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Audit>());
await old.PlaceAsync(1, first: 100);
await old.RelayedAsync();
WebApplication updated = await LaunchAsync(database);

await updated.PlaceAsync(40);
await updated.RelayedAsync();
await updated.Services.RunUntilIdleAsync();

Assert.Equal(40, (await updated.RowsAsync()).Count(row => row.StartsWith("Mail")));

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
