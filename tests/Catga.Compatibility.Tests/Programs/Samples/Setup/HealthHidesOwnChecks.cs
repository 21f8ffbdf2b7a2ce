// Strangers see only the status of the application's checks, whatever their names are.
// Uses: Logins
using Microsoft.Extensions.Diagnostics.HealthChecks;

WebApplicationBuilder builder = CreateBuilder().WithDatabase();
builder.Services.AddHealthChecks()
    .AddCheck("billing", () => throw new InvalidOperationException("private password"))
    .AddCheck("rabbitmq", () => HealthCheckResult.Healthy("private host", new Dictionary<string, object> { ["private"] = 1 }));
using HttpClient client = ClientOf(await StartAsync<Office>(builder.Build()));

HttpResponseMessage answer = await client.GetAsync("/health");
string text = await answer.Content.ReadAsStringAsync();
Assert.Equal(503, (int)answer.StatusCode);
Assert.DoesNotContain("private", text);
Assert.Contains("The database answers", text);

record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
