// A handler that only waits keeps no snapshot. Its first statement has the mark, also if it bypasses Entity Framework.
// Uses: Ledger
// Uses: OpenTransaction
WebApplication app = await Ledger.StartAsync(await NewPostgresAsync());
await app.PassBeatsAsync();
await using Request request = new(app), observer = new(app);
Assert.True(await request.SendAsync(async () =>
{
    var connection = (Npgsql.NpgsqlConnection)request.Ledger.Database.GetDbConnection();
    Assert.Equal([true], await observer.Ledger.Database.SqlQuery<bool>(
        $"SELECT backend_xmin IS NULL AND backend_xid IS NULL FROM pg_stat_activity WHERE pid = {connection.ProcessID}").ToListAsync());

    using Npgsql.NpgsqlCommand locks = new("SELECT COUNT(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()", connection);
    Assert.Equal(2L, locks.ExecuteScalar());
}));
Assert.False(await request.SendAsync(() => Task.CompletedTask, refuses: true));
Assert.Empty(await request.ReadNotesAsync());
