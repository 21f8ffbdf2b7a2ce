// A worker is shut down for good, and an update then removes a handler that it had too. The other handler goes on.
// Release: 7d556ea
// Uses: Works
// Uses: Mailing
WebApplication web = await Mailing.RemoveHandlerAsync(await NewPostgresAsync());

await web.PlaceAsync(3, key: "order");

await UntilAsync("the key goes on", async () => (await web.RowsAsync()).Length >= 3);
Assert.Equal(["Audit 0", "Audit 1", "Audit 2"], await web.RowsAsync());
