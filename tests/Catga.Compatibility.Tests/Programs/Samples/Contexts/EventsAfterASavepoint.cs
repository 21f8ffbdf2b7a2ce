// A handler enqueues an event, and rolls back to a savepoint. The old defaults publish the event, and warn.
// Release: afc9352
// Uses: Ledger
foreach (int defaults in (int[])[2, 1])
{
    await using Request request = new(await Ledger.StartAsync(NewSqlite(), defaults));

    Assert.True(await request.SendAsync(async () =>
    {
        request.Enqueue("kept");
        request.Ledger.Database.CurrentTransaction!.CreateSavepoint("gift");
        request.Enqueue("undone");
        request.Ledger.Database.CurrentTransaction.RollbackToSavepoint("gift");
    }));

    Assert.Equal(defaults == 2 ? ["kept"] : ["kept", "undone"], await request.ReadHeardAsync());
    Assert.Equal(2 - defaults, Logged("Warning", "still published"));
}
