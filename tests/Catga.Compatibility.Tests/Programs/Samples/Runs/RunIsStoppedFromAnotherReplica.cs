// A delayed command that was stopped cannot commit.
// Uses: Works
string database = await NewPostgresAsync();
WebApplication scheduler = await LaunchAsync(database);
Guid id = await scheduler.Jobs().SendAtAsync(new Charge(), DateTimeOffset.UtcNow).OkAsync();
await UntilAsync("the handler", () => Seen.Count == 1);
WebApplication other = await LaunchAsync(database);

await other.Jobs().StopRunAsync(id).OkAsync();
Gate.SetResult();
await other.EndedAsync(id);

Assert.Equal(JobRunState.Cancelled, (await other.FindAsync(id)).State);
Assert.Empty(await other.RowsAsync());

record Charge : ICommand;

class ChargeHandler(Desk desk) : IRequestHandler<Charge>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Charge request, CancellationToken cancellationToken)
    {
        desk.Write("charged");
        await desk.SaveChangesAsync();
        Seen.Enqueue("saved");
        await Gate.Task;
        return Unit.Value;
    }
}
