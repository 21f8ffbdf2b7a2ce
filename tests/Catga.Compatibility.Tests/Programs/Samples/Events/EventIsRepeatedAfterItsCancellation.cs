// A handler that leaves its loop when it is cancelled has not handled its event.
// Uses: Works
WebApplication app = await LaunchAsync(await NewPostgresAsync(), "Catga:Outbox:Timeout=00:00:02");
await app.PlaceAsync(1);
await app.RelayedAsync();
Assert.Equal(["whole"], await app.RowsAsync());
Assert.Contains("exported whole", Seen);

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
