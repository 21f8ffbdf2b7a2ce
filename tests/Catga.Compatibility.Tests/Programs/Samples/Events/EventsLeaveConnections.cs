// Handlers that wait for an API leave half of the pool to requests.
// Uses: Works
WebApplication app = await LaunchAsync(await NewPostgresAsync() + ";Maximum Pool Size=20", "Catga:Outbox:Timeout=00:05:00");
await app.PlaceAsync(200);
await UntilAsync("busy handlers", () => Seen.Count >= 10);

for (int request = 0; request < 10; request++)
    await app.Services.GetRequiredService<ISender>().SendAsync(new Remind()).OkAsync();

Assert.Equal(HttpStatusCode.OK, (await ClientOf(app).GetAsync("/health/ready")).StatusCode);
Assert.Equal(10, Seen.Count);
Gate.SetResult();
await app.RelayedAsync();
Assert.Equal(210, (await app.RowsAsync()).Length);

record Remind : ICommand;

class RemindHandler(Desk desk) : IRequestHandler<Remind>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        desk.Write("reminded");
        return Unit.Value;
    }
}

class Call(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        Seen.Enqueue("begun");
        await Gate.Task.WaitAsync(cancellationToken);
        desk.Write("called");
    }
}
