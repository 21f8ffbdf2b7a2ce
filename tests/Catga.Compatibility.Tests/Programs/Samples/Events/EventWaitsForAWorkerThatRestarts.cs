// An update leaves a handler to the worker, which starts after the web application. The handler misses no event.
// Release: afc9352
// Uses: Works
// Uses: Mailing
string database = await NewPostgresAsync();
WebApplication web = await Mailing.RemoveHandlerAsync(database);
await web.PlaceAsync(3, key: "order");
await UntilAsync("the first event waits", () => Logged("waits for the handler") > 0);

await LaunchAsync(database, "Worker", Mailing.AddBoth);
await web.RelayedAsync();

Assert.Equal(["Audit 0", "Audit 1", "Audit 2", "Mail 0", "Mail 1", "Mail 2"], (await web.RowsAsync()).Order());
