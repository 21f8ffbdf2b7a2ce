// An old replica restarts during an update. The handler that it lacks misses no event.
// Uses: Works
string database = await NewPostgresAsync();
WebApplication old = await LaunchAsync(database, "Web", _ => { });
await old.PlaceAsync(1);
await old.RelayedAsync();
await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Mail>());
await LaunchAsync(database, "Web", _ => { });

await old.PlaceAsync(12);
await UntilAsync("all mails", async () => (await old.RowsAsync()).Length == 12);

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}
