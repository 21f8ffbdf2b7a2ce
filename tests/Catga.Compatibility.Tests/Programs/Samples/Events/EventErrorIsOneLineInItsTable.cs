// A monitor reads the errors of the outbox with SQL, and expects one short line.
// Release: 7d556ea
// Uses: Works
WebApplication app = await LaunchAsync(await NewPostgresAsync());

await app.PlaceAsync(1);

await UntilAsync("the failure", async () => await ReadErrorAsync() is not null);
Assert.Matches(@"\A.*The mail server is away\.\z", await ReadErrorAsync());

Task<string?> ReadErrorAsync() => InScopeAsync(app, (Desk desk) =>
    desk.Database.SqlQuery<string?>($"SELECT \"LastError\" AS \"Value\" FROM \"CatgaOutbox\"").SingleAsync());

class Mailer : INotificationHandler<Placed>
{
    public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken) =>
        throw new IOException("The mail server is away.");
}
