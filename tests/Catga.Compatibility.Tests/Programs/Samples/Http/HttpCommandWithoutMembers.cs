// A command without members needs no body, unless a page of another site posts it.
// Uses: Logins
WebApplication app = CreateBuilder().WithDatabase().Build();
app.MapPost<Ping>("/ping");
app.MapPost<Count>("/count");
using HttpClient client = ClientOf(await StartAsync<Office>(app));

Assert.Equal(200, (int)(await client.PostAsync("/ping", null)).StatusCode);
Assert.Equal(400, (int)(await client.PostAsync("/count", null)).StatusCode);
client.DefaultRequestHeaders.Add("Sec-Fetch-Site", "cross-site");
Assert.Equal(400, (int)(await client.PostAsync("/ping", null)).StatusCode);
Assert.Equal(200, (int)(await client.PostAsJsonAsync("/ping", new { })).StatusCode);

record Count(int Number) : ICommand<Guid>;

class CountHandler : Tickets<Count>;

record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
