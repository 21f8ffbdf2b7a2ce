// The application keeps its answers for health and for unreadable requests, or the log says how to get them back.
// Release: afc9352
// Uses: Logins
using Microsoft.AspNetCore.Routing;

foreach (int defaults in (int[])[2, 1])
{
    WebApplicationBuilder builder = CreateBuilder($"Catga:Defaults={defaults}").WithDatabase();
    if (defaults == 2)
        builder.Services.PostConfigure<RouteHandlerOptions>(options => options.ThrowOnBadRequest = false);
    WebApplication app = builder.BuildWithLogins();
    app.Use(async (context, next) =>
    {
        if (await Record.ExceptionAsync(() => next(context)) is not null)
            context.Response.StatusCode = 500;
    });
    app.UseMiddleware<Passage>().UseHealthChecks("/health");
    app.MapGet("/health/{what}", (string what) => what);
    app.MapGet("/number", (int value) => value);
    app.MapHealthChecks("/alive");
    app.MapHealthChecks("/up", new() { Predicate = _ => false });
    using HttpClient client = ClientOf(await StartAsync<Office>(app));

    Assert.Equal(defaults == 2, await client.GetStringAsync("/health") == "Healthy");
    Assert.Equal(defaults == 2, await client.GetStringAsync("/health/live") == "live");
    Assert.Equal(2 - defaults, Logged("Warning", "Catga answers /health before"));
    Assert.Equal(defaults == 2 ? 400 : 500, (int)(await client.GetAsync("/number?value=x")).StatusCode);
    Assert.Equal(2 - defaults, Logged("Warning", "/number", "ThrowOnBadRequest"));
}

Assert.Equal((2, 0), (Logged("Warning", "/alive", "catga-database"), Logged("Warning", "/up ")));

WebApplication pages = CreateBuilder("Catga:Defaults=2").WithDatabase().Build();
pages.UseHealthChecks("/status");
pages.MapGet("/{**page}", () => "a page");
using HttpClient probe = ClientOf(await StartAsync<Office>(pages));
Assert.Contains("The database answers", await probe.GetStringAsync("/health/ready"));

class Passage(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context, Office office) => next(context);
}

record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
