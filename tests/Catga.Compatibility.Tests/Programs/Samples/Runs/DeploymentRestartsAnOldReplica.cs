// With the old defaults, a start retires the handlers that it lacks, but only when no running process has them.
// Release: afc9352
// Uses: Works
string database = await NewPostgresAsync();
WebApplication old = await LaunchAsync(database, "Web", _ => { });
await old.PlaceAsync(1);
await old.RelayedAsync();
WebApplication updated = await LaunchAsync(database, "Web", services => services.AddNotificationHandler<Placed, Mail>());
await LaunchAsync(database, "Web", _ => { });

await old.PlaceAsync(12);
await UntilAsync("all mails", async () => (await old.RowsAsync()).Length == 12);

// After the rollback, nothing piles up.
await updated.StopAsync();
await old.PlaceAsync(1);
await old.RelayedAsync();
await UntilAsync("the retirement", async () => await WaitingAsync() is []);
await old.PlaceAsync(1);
await old.RelayedAsync();
Assert.Empty(await WaitingAsync());

Task<IReadOnlyList<JobRun>> WaitingAsync() => old.Jobs().FindRunsAsync(new() { State = JobRunState.Waiting }).OkAsync();

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}
