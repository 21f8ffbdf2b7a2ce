// A job that leaves its loop when the service stops has not succeeded.
// Uses: Works
string database = NewSqlite();
WebApplication first = await LaunchAsync(database, "Catga:Jobs:StopTimeout=00:00:00");
Guid id = await first.Jobs().SendAtAsync(new Export(), DateTimeOffset.UtcNow).OkAsync();
await UntilAsync("the export", () => Seen.Count == 1);

await first.StopAsync();
Gate.SetResult();
await (await LaunchAsync(database)).EndedAsync(id);

Assert.Equal(2, Seen.Count);

record Export : ICommand;

[NotTransactional]
class ExportHandler : IRequestHandler<Export>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Export request, CancellationToken cancellationToken)
    {
        Seen.Enqueue("begun");
        await Gate.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Unit.Value;
    }
}
