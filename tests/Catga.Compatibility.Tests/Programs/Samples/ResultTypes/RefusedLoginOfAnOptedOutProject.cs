// With the opt-out of an assembly, ToHttpResult() returns 200 for a failure, and warns once. Both remedies end the warning.
using Catga.AspNetCore;
using ErrorOr;

[assembly: RecognizeResultType(false)]

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
app.MapGet("/login", async (bool isRight, ISender sender) => (await sender.SendAsync(new LogIn(isRight))).ToHttpResult());
app.MapGet("/confirmed", async (ISender sender) => (await sender.SendAsync(new LogIn(false))).ToHttpResult(typeof(LogIn)));
app.MapGet("/whole", async (ISender sender) => (await sender.SendAsync(new Find())).ToHttpResult());
app.MapGet("/refusing", async (ISender sender) =>
{
    CatgaResult<ErrorOr<string>> result = await sender.SendAsync(new LogIn(false));
    return result.FindError()?.ToHttpResult() ?? result.ToHttpResult();
});
using HttpClient client = ClientOf(await StartAsync(app));

Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/login?isRight=true")).StatusCode);
Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/confirmed")).StatusCode);
Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/whole")).StatusCode);
Assert.Equal(HttpStatusCode.Unauthorized, (await client.GetAsync("/refusing")).StatusCode);
Assert.Equal(0, Logged("CATGA7508"));

Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/login?isRight=false")).StatusCode);
Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("/login?isRight=false")).StatusCode);
Assert.Equal(1, Logged("Warning", "CATGA7508", "/login", "returned 200", "FindError()"));

record LogIn(bool IsRight) : ICommand<ErrorOr<string>>;

[RecognizeResultType(Http = ResultTypeHttpMode.WholeObject)]
record Find : IQuery<ErrorOr<int>>;

class Handler : IRequestHandler<LogIn, ErrorOr<string>>, IRequestHandler<Find, ErrorOr<int>>
{
    public async ValueTask<CatgaResult<ErrorOr<string>>> HandleAsync(LogIn login, CancellationToken cancellationToken) =>
        login.IsRight ? (ErrorOr<string>)"token" : (ErrorOr<string>)Error.Unauthorized();

    public async ValueTask<CatgaResult<ErrorOr<int>>> HandleAsync(Find find, CancellationToken cancellationToken) =>
        (ErrorOr<int>)Error.NotFound();
}
