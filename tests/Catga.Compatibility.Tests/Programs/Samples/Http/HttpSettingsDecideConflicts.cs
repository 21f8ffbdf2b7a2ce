// The log names each setting once, and only while the program has not decided.
// Release: afc9352
using Catga.AspNetCore;
using Microsoft.AspNetCore.Authorization;

Assert.Equal("401 401 200 400", await StatusesAsync());
Assert.Equal("200 401 400 400", await StatusesAsync(
    "Catga:Http:Attributes=Override", "Catga:Http:RefusesAmbiguousValues=true"));
Assert.Equal("401 200 200 200", await StatusesAsync(
    "Catga:Http:Attributes=Ignore", "Catga:Http:RefusesAmbiguousValues=false", "Catga:Defaults=2"));

Assert.Equal(1, Logged("Warning", "[AllowAnonymous] of Open", "Catga:Http:Attributes"));
Assert.Equal(1, Logged("Warning", "Day of Find", "was accepted", "Catga:Http:RefusesAmbiguousValues"));
Assert.Equal(1, Logged("Warning", "Day of Find", "was not accepted", "Catga:Http:RefusesAmbiguousValues"));

static async Task<string> StatusesAsync(params string[] settings)
{
    WebApplicationBuilder builder = CreateBuilder(settings);
    builder.Services.AddCatga();
    builder.Services.AddCatgaExceptionHandler().AddAuthorization().AddAuthentication().AddBearerToken();
    WebApplication app = builder.Build();
    app.UseExceptionHandler();
    app.MapGroup("/open").RequireAuthorization().MapGet<Open>("/");
    app.MapGet<Closed>("/closed");
    app.MapGet<Find>("/");
    using HttpClient client = ClientOf(await StartAsync(app));
    Assert.Equal(1, Logged("[AllowAnonymous] of Open"));
    string[] paths = ["/open", "/closed", "/?day=02/03/2026", "/?day=02.03.2026"];
    return string.Join(' ', (await Task.WhenAll(paths.Select(client.GetAsync))).Select(each => (int)each.StatusCode));
}

[AllowAnonymous]
record Open : IQuery<string>;

[Authorize]
record Closed : IQuery<string>;

record Find(DateOnly Day) : IQuery<string>;

class Handler : IRequestHandler<Open, string>, IRequestHandler<Closed, string>, IRequestHandler<Find, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Open request, CancellationToken cancellationToken) =>
        new("done");

    public ValueTask<CatgaResult<string>> HandleAsync(Closed request, CancellationToken cancellationToken) =>
        new("done");

    public ValueTask<CatgaResult<string>> HandleAsync(Find request, CancellationToken cancellationToken) =>
        new("done");
}
