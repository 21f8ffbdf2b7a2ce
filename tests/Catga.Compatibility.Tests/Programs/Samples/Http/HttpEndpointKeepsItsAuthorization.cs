// No setting lets the attribute open an endpoint that itself requires authorization.
// Uses: Logins
foreach (string[] settings in (string[][])[[], ["Catga:Http:Attributes=Restrict"], ["Catga:Http:Attributes=Override"]])
{
    WebApplication app = CreateBuilder(settings).WithDatabase().BuildWithLogins();
    app.MapPost<Ping>("/ping").RequireAuthorization();
    await StartAsync<Office>(app);
    Assert.Equal("401", await app.PostAsync("/ping"));
    await app.TicketAsync("/ping", "ann");
}

Assert.Equal(1, Logged("Warning", "[AllowAnonymous] of Ping does not apply"));

[Microsoft.AspNetCore.Authorization.AllowAnonymous]
record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
