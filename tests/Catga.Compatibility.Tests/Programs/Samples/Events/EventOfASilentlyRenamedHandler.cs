// An update can rename a handler without a word. Each event has one effect, and nothing piles up.
// Release: 7d556ea
// Uses: Works
string database = await NewPostgresAsync();
WebApplication old = await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Mail>());
await old.PlaceAsync(1);
await old.RelayedAsync();
WebApplication updated = await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Mailer>());

await updated.PlaceAsync(1);
await updated.RelayedAsync();
await old.StopAsync();
await updated.PlaceAsync(1);
await updated.RelayedAsync();

Assert.Equal(3, (await updated.RowsAsync()).Length);
Assert.Empty(await updated.Jobs().FindRunsAsync(new()).OkAsync());

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}

class Mailer(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mailer {placed.Order}");
    }
}
