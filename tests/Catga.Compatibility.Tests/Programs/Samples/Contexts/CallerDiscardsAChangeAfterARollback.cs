// A command fails after its nested command has failed. The caller's entity stays tracked, so discarding it loses nothing.
// Uses: Ledger
await using Request request = new(await Ledger.StartAsync(NewSqlite()));
Account account = (await request.Ledger.Accounts.FindAsync(1))!;
Assert.False(await request.SendAsync(() => request.SendAsync(() => Task.CompletedTask, refuses: true), refuses: true));

account.Total++;
request.Ledger.ChangeTracker.Clear();
request.Write("saved");
await request.Ledger.SaveChangesAsync();

Assert.Equal(["saved"], await request.ReadNotesAsync());
