// An owner and a name identify a timer. Setting it again replaces its command and its time.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());
DateTimeOffset tomorrow = DateTimeOffset.UtcNow.AddDays(1);
await app.Jobs().SetTimerAsync("order-1", "payment", new Expire("replaced"), tomorrow).OkAsync();
await app.Jobs().SetTimerAsync("order-1", "delivery", new Expire("canceled"), tomorrow).OkAsync();
await app.Jobs().SetTimerAsync("order-2", "payment", new Expire("waiting"), tomorrow).OkAsync();

await app.Jobs().CancelTimerAsync("order-1", "delivery").OkAsync();
await app.Jobs().CancelTimerAsync("order-1", "unknown").OkAsync();
await app.Jobs().SetTimerAsync("order-1", "payment", new Expire("moved"), DateTimeOffset.UtcNow).OkAsync();

await UntilAsync("the timer", async () => await app.RowsAsync() is [_, ..]);
Assert.Equal(["moved"], await app.RowsAsync());
JobRun waiting = Assert.Single(await app.Jobs().FindRunsAsync(new() { State = JobRunState.Waiting }).OkAsync());
Assert.Contains("waiting", waiting.Content);

record Expire(string Text) : ICommand;

class ExpireHandler(Desk desk) : IRequestHandler<Expire>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Expire expire, CancellationToken cancellationToken)
    {
        desk.Write(expire.Text);
        return Unit.Value;
    }
}
