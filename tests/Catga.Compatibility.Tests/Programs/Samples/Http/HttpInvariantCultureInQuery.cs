// The client writes its values in the invariant culture.
// Release: aa03a88
// Release: 19c72f5
using Catga.AspNetCore;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
app.MapGet<Find>("/");
using HttpClient client = ClientOf(await StartAsync(app));

Assert.Equal("2026-02-03", await client.GetFromJsonAsync<string>("/?day=02/03/2026"));
Assert.Equal("1500", await client.GetFromJsonAsync<string>("/?price=1,500"));
Assert.Equal("599", await client.GetFromJsonAsync<string>("/?status=599"));

record Find(DateOnly? Day, decimal? Price, HttpStatusCode? Status) : IQuery<string>;

class Handler : IRequestHandler<Find, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Find request, CancellationToken cancellationToken) =>
        new($"{request.Day:O}{request.Price}{request.Status}");
}
