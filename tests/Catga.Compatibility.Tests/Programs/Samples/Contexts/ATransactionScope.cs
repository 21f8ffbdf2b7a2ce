// Delayed commands and sent commands belong to a TransactionScope of their caller.
// Uses: Ledger
using System.Transactions;

string database = await NewPostgresAsync();
WebApplication app = await Ledger.StartAsync(database, register: services => services.ConfigureDbContext<Ledger>(options =>
    options.UseNpgsql(server => server.ExecutionStrategy(parts => new NonRetryingExecutionStrategy(parts)))));

foreach (string end in (string[])["rolled back", "completed"])
{
    await using Request request = new(app);
    using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
    Assert.True((await request.Jobs.SendAtAsync(new Remind($"{end} run"), DateTimeOffset.UnixEpoch)).IsSuccess);
    foreach (bool refuses in (bool[])[true, false])
    {
        await request.SendAsync(refuses: refuses, work: async () =>
        {
            request.Write(end);
            request.Enqueue($"{end} event");
            await request.Ledger.SaveChangesAsync();
        });
    }

    if (end == "completed")
        scope.Complete();
}

await using Request reader = new(app);
Assert.Equal(["completed"], await reader.ReadNotesAsync());
Assert.Equal(["completed event", "completed run"], await reader.ReadHeardAsync());
