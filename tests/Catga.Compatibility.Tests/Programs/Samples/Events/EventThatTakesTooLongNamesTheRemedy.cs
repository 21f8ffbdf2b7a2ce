// The error of a handler that the relay cancels says what to do.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite(), "Catga:Outbox:Timeout=00:00:02");

await app.PlaceAsync(1);
await UntilAsync("the failure", () => Seen.Count > 1);

Assert.NotEqual(0, Logged("Export was cancelled", "[Background]"));

[NotTransactional]
class Export : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        Seen.Enqueue("begun");
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
