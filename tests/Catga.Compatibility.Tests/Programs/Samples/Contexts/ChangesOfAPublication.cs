// An endpoint publishes an event, whose handler adds a row that nobody saves. The log names it.
// Uses: Ledger
await using (Request request = new(await Ledger.StartAsync(NewSqlite())))
    await request.Get<IPublisher>().PublishAsync(new Visited());

Assert.Equal(1, Logged("Warning", "Visited", "SaveChangesAsync"));

record Visited : INotification;

class VisitedHandler(Ledger ledger) : INotificationHandler<Visited>
{
    public async ValueTask HandleAsync(Visited visited, CancellationToken cancellationToken) => ledger.Add(new Account());
}
