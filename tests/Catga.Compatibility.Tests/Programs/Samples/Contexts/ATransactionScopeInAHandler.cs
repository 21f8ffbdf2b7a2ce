// A handler that begins a TransactionScope gets an error that identifies the handler and the fix.
// Uses: Cases
// Uses: Ledger
using System.Transactions;

using Cases cases = new();
foreach (string database in (string[])[NewSqlite(), await NewPostgresAsync(), await NewMariaDbAsync()])
{
    WebApplication app = await Ledger.StartAsync(database);
    await cases.RunAsync(database[..4], async () =>
    {
        await using Request request = new(app);
        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(() => request.SendAsync(async () =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            request.Write("note");
            await request.Ledger.SaveChangesAsync();
            scope.Complete();
        }));

        Assert.True(failure.Message.Contains("The handler of Do already runs in Catga's transaction"), failure.Message);
        Assert.Contains("[NotTransactional]", failure.Message);
        Assert.Empty(await request.ReadNotesAsync());
    });
    await app.StopAsync();
}

Assert.Equal(0, Logged("a query is still being read"));
