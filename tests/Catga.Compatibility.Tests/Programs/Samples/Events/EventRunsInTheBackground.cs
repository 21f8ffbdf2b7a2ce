// Slow handlers spread over the replicas, and neither the relay nor their neighbour waits for them.
// Uses: Works
using Catga.Testing;

string database = await NewPostgresAsync();
WebApplication app = null!;
foreach (string name in new[] { "a", "b", "c" })
    app = await LaunchAsync(database, $"Replica={name}", "Catga:Jobs:QueueLimits:default=2");

await app.PlaceAsync(9);
await UntilAsync("busy replicas", () => Seen.Count >= 6);

Assert.Equal(["a", "a", "b", "b", "c", "c"], Seen.Order());
await app.RelayedAsync();
Assert.Equal(9, (await app.RowsAsync()).Length);
Gate.SetResult();
Assert.Empty(await app.Services.RunUntilIdleAsync());
Assert.Equal((9, 18), (Seen.Count, (await app.RowsAsync()).Length));

[Background]
class Export(Desk desk, IConfiguration settings, ReceivedMessage message) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        Seen.Enqueue(settings["Replica"]!);
        await Gate.Task.WaitAsync(cancellationToken);
        desk.Write($"exported {message.Id}");
    }
}

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}
