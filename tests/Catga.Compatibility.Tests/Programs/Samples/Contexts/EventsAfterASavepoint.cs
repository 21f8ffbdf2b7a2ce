// A handler enqueues an event, and rolls back to a savepoint. That event is not published.
// Uses: Ledger
await using Request request = new(await Ledger.StartAsync(NewSqlite()));

Assert.True(await request.SendAsync(async () =>
{
    request.Enqueue("kept");
    request.Ledger.Database.CurrentTransaction!.CreateSavepoint("gift");
    request.Enqueue("undone");
    request.Ledger.Database.CurrentTransaction.RollbackToSavepoint("gift");
}));

Assert.Equal(["kept"], await request.ReadHeardAsync());
