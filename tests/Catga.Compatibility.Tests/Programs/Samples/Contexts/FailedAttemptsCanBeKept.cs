// With Catga:UndoesFailedAttempts=false, a failed handler's changes and entities remain, as in Preview 5.
// Release: 2f4a496
// Uses: Cases
// Uses: Ledger
// Uses: Scripts
using Cases cases = new();
foreach (string choice in (string[])["", "true", "false"])
{
    WebApplication app = await StartReplicaAsync(await NewPostgresAsync(), choice == "" ? [] : [$"Catga:UndoesFailedAttempts={choice}"]);
    bool keeps = choice == "false";

    await cases.RunAsync($"A handler saves a wrong PIN and throws ({choice})", async () =>
    {
        await using Request request = await app.BeginAsync();
        int before = Logged("CATGA7418");
        await request.SendAsync(new Inside(() => throw new IOException(), next => Assert.ThrowsAsync<IOException>(next)));
        await request.SendAsync(new Inside(FailOnce(() => request.Ledger.Set<Seat>().ExecuteDeleteAsync()), RetryAsync));
        Assert.Equal(before, Logged("CATGA7418"));

        for (int logins = 0; logins < 2; logins++)
        {
            Assert.True(await request.SendAsync(new Inside(
                FailOnce(() => request.Ledger.Add(new Note { Text = "wrong PIN" }).Context.SaveChangesAsync()),
                next => Assert.ThrowsAsync<IOException>(next))));
        }

        Assert.Equal(keeps ? 2 : 0, (await request.ReadNotesAsync()).Count);
        Assert.Equal(choice == "" ? 1 : 0, Logged("CATGA7418: The handler of Inside saved data") - before);
    });

    await cases.RunAsync($"A retry changes an entity that a service has cached ({choice})", async () =>
    {
        await using Request request = await app.BeginAsync();
        Seat? cached = null;
        Exception? failure = await Record.ExceptionAsync(() =>
            request.SendAsync(new Inside(FailOnce(async () => (cached ??= await request.LoadSeatAsync()).Holder = "ann"), RetryAsync)));
        Assert.Equal(keeps ? "ann" : "nobody", await request.ReadHolderAsync());
        Assert.Equal(!keeps, failure?.Message.Contains("set Catga:UndoesFailedAttempts to false") == true);
    });

    if (!keeps)
        continue;

    await cases.RunAsync("The client wins a conflict in a behavior", async () =>
    {
        await using Request request = await app.BeginAsync();
        Assert.True(await request.SendAsync(new Inside(
            async () =>
            {
                (await request.LoadSeatAsync()).Holder = "ann";
                await app.InterfereAsync();
                await request.Ledger.SaveChangesAsync();
            },
            async next =>
            {
                var entry = (await Assert.ThrowsAsync<DbUpdateConcurrencyException>(next)).Entries[0];
                entry.OriginalValues.SetValues((await entry.GetDatabaseValuesAsync())!);
                await request.Ledger.SaveChangesAsync();
            })));
        Assert.Equal("ann", await request.ReadHolderAsync());
    });
}

await cases.RunAsync("As an error, a failed attempt that can't be undone is not committed", async () =>
{
    await using Request request = await (await StartReplicaAsync(NewSqlite(), ["Catga:WarningsAsErrors=CATGA4839"])).BeginAsync();
    Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(() => request.SendAsync(new Inside(
        () =>
        {
            request.Write("half");
            return new TaskCompletionSource().Task;
        },
        async next => _ = next())));
    Assert.StartsWith("CATGA4839: ", failure.Message);
    Assert.Empty(await request.ReadNotesAsync());
});

static Func<Task> FailOnce(Func<Task> work)
{
    int attempts = 0;
    return async () =>
    {
        await work();
        if (++attempts == 1)
            throw new IOException("The bank is offline.");
    };
}

static async Task RetryAsync(Func<Task> next)
{
    await Assert.ThrowsAsync<IOException>(next);
    await next();
}
