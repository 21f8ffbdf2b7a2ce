// A service with the logging of "dotnet new web" logs nothing while it is idle, and still logs its own statements.
// Uses: Ledger
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

string database = await NewPostgresAsync();
Connections connections = new();
WebApplicationBuilder builder = CreateBuilder(
    "Logging:LogLevel:Default=Information", "Logging:LogLevel:Microsoft.AspNetCore=Warning", "Catga:Database:RelayLease=00:01:00");
builder.Services.AddDbContextPool<Ledger>(options => options.UseNpgsql(database).AddInterceptors(connections));
builder.Services.AddSingleton<Heard>().AddCatga().WithDatabase<Ledger>().AddSchedule(new Remind("yearly"), every: TimeSpan.FromDays(300));
await using Request request = new(await StartAsync<Ledger>(builder.Build()));
Assert.True(await request.SendAsync(async () =>
{
    request.Enqueue("event");
    Assert.True((await request.Jobs.SendAtAsync(new Remind("run"), DateTimeOffset.UnixEpoch)).IsSuccess);
}));
Assert.Equal(["event", "run"], await request.ReadHeardAsync());
(int lines, int opened) = (Log.Count, connections.Opened);

await UntilAsync("the background work has asked the database often", () => connections.Opened > opened + 60);

Assert.True(Log.Count == lines, string.Join('\n', Log.Skip(lines)));
await request.ReadNotesAsync();
Assert.Contains("Notes", Assert.Single(Log.Skip(lines)));

class Connections : DbConnectionInterceptor
{
    public int Opened;

    public override async Task ConnectionOpenedAsync(DbConnection connection, ConnectionEndEventData opened, CancellationToken cancellationToken) =>
        Interlocked.Increment(ref Opened);
}
