// The program maps all its requests, also one that only its own code sends.
// Release: 19c72f5
using Catga.AspNetCore;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
app.MapPost<Sort>("/sort");
app.MapGet<Read>("/");
using HttpClient client = ClientOf(await StartAsync(app));

Assert.Equal(200, (int)(await client.GetAsync("/")).StatusCode);

record Sort(IComparable Key) : ICommand<string>;

record Read : IQuery<string>;

class Handler : IRequestHandler<Sort, string>, IRequestHandler<Read, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Sort request, CancellationToken cancellationToken) =>
        new("done");

    public ValueTask<CatgaResult<string>> HandleAsync(Read request, CancellationToken cancellationToken) =>
        new("done");
}
