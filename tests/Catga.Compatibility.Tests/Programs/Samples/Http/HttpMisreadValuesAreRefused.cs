// Clients in different cultures mean different things by these values, so the endpoint does not guess.
using Catga.AspNetCore;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
app.MapGet<Find>("/");
using HttpClient client = ClientOf(await StartAsync(app));

foreach (string query in (string[])["price=1,5", "price=1,500", "day=01.02.2026", "day=02/03/2026", "status=599"])
    Assert.Equal((query, 400), (query, (int)(await client.GetAsync($"/?{query}")).StatusCode));
Assert.Equal("2026-02-03", await client.GetFromJsonAsync<string>("/?day=2026-02-03"));

record Find(DateOnly? Day, decimal? Price, HttpStatusCode? Status) : IQuery<string>;

class Handler : IRequestHandler<Find, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Find request, CancellationToken cancellationToken) =>
        new($"{request.Day:O}{request.Price}{request.Status}");
}
