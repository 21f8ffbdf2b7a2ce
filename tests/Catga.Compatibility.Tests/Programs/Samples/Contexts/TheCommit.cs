// A unit of work commits the current transaction. That is refused before the commit, and never retried.
// Uses: Ledger
await using Request request = new(await Ledger.StartAsync(await NewPostgresAsync()));
int calls = 0;

Exception? refusal = await Record.ExceptionAsync(() => request.SendAsync(async () =>
{
    request.Write($"order {++calls}");
    await request.Ledger.SaveChangesAsync();
    await request.Ledger.Database.CurrentTransaction!.CommitAsync();
}));

Assert.Empty(await request.ReadNotesAsync());
Assert.Equal(1, calls);
Assert.Contains("has tried to commit", refusal?.Message);
