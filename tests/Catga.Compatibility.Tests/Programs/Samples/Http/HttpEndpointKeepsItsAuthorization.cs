// No setting lets the attribute open an endpoint that itself requires authorization.
// Release: afc9352
// Uses: Logins
foreach (string setting in new[] { "Catga:Http:RetryAfterSeconds=1", "Catga:Defaults=2", "Catga:Http:Attributes=Override" })
{
    WebApplication app = CreateBuilder(setting).WithDatabase().BuildWithLogins();
    app.MapPost<Ping>("/ping").RequireAuthorization();
    await StartAsync<Office>(app);
    Assert.Equal("401", await app.PostAsync("/ping"));
    await app.TicketAsync("/ping", "ann");
}

Assert.Equal(2, Logged("Warning", "[AllowAnonymous] of Ping does not apply"));

[Microsoft.AspNetCore.Authorization.AllowAnonymous]
record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
