// .NET would read these values as 15 and as January 2.
// Release: 7d556ea
using Catga.AspNetCore;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
app.MapGet<Find>("/");
using HttpClient client = ClientOf(await StartAsync(app));

Assert.Equal(400, (int)(await client.GetAsync("/?price=1,5")).StatusCode);
Assert.Equal(400, (int)(await client.GetAsync("/?day=01.02.2026")).StatusCode);

record Find(DateOnly? Day, decimal? Price, HttpStatusCode? Status) : IQuery<string>;

class Handler : IRequestHandler<Find, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Find request, CancellationToken cancellationToken) =>
        new($"{request.Day:O}{request.Price}{request.Status}");
}
