// A handler that leaves its loop when it is cancelled has not handled its event. The old defaults only warn.
// Release: afc9352
// Uses: Works
WebApplication app = await LaunchAsync(await NewPostgresAsync(), "Catga:Outbox:Timeout=00:00:02", "Catga:Defaults=2");
await app.PlaceAsync(1);
await app.RelayedAsync();
Assert.Equal(["whole"], await app.RowsAsync());
Assert.Contains("exported whole", Seen);

Seen.Clear();
WebApplication old = await LaunchAsync(
    NewSqlite(), "Web", services => services.AddNotificationHandler<Placed, Export>(), "Catga:Outbox:Timeout=00:00:02");
await old.PlaceAsync(1);
await old.RelayedAsync();
Assert.Equal(["export", "exported half"], Seen);
Assert.Equal(1, Logged("Warning", "Export has returned after its cancellation"));

static class Pages
{
    public static async Task<string> ReadAsync(string reader, CancellationToken cancellationToken)
    {
        if (Seen.Contains(reader))
            return "whole";

        Seen.Enqueue(reader);
        await Gate.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return "half";
    }
}

[NotTransactional]
class Export : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        Seen.Enqueue($"exported {await Pages.ReadAsync("export", cancellationToken)}");
    }
}

class Import(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write(await Pages.ReadAsync("import", cancellationToken));
        await desk.SaveChangesAsync(CancellationToken.None);
    }
}
