// A transient database error in a domain event handler retries the command. Other errors keep their AggregateException.
// Uses: Ledger
// Uses: Scripts
WebApplication app = await StartReplicaAsync(await NewPostgresAsync());
foreach ((string statement, int expected) in new[] { ("SELECT pg_terminate_backend(pg_backend_pid())", 2), ("SELECT 1 / 0", 1) })
{
    await using Request request = await app.BeginAsync();
    int attempts = 0;

    Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(async () =>
    {
        request.Write("order");
        (await request.LoadSeatAsync()).Events.Add(new Query(++attempts == 1 ? statement : "SELECT 1"));
    }));

    Assert.Equal(expected, attempts);
    Assert.Equal(expected == 2 ? null : typeof(AggregateException), failure?.GetType());
    Assert.Equal(expected - 1, (await request.ReadNotesAsync()).Count);
}

record Query(string Statement) : INotification;

class QueryHandler(Ledger ledger) : INotificationHandler<Query>
{
    public async ValueTask HandleAsync(Query query, CancellationToken cancellationToken) =>
        await ledger.Database.ExecuteSqlRawAsync(query.Statement, cancellationToken);
}
