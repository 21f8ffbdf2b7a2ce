// A caller cancels a deadline, adds another one, and rolls its own transaction back.
// Uses: Ledger
await using Request request = new(await Ledger.StartAsync(await NewPostgresAsync()));
DateTimeOffset due = DateTimeOffset.UtcNow.AddDays(1);
Guid first = (await request.Jobs.SendAtAsync(new Remind("first"), due)).Value;

await request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
{
    await using IDbContextTransaction own = await request.Ledger.Database.BeginTransactionAsync();
    Assert.True((await request.Jobs.CancelAsync(first)).IsSuccess);
    Assert.True((await request.Jobs.SendAtAsync(new Remind("second"), due)).IsSuccess);
});

Assert.Equal(first, Assert.Single((await request.Jobs.FindRunsAsync(new() { State = JobRunState.Waiting })).Value).Id);
