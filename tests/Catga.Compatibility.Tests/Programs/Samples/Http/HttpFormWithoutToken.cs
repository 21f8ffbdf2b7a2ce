// A missing antiforgery token is a mistake of the client.
using Catga.AspNetCore;
using Microsoft.AspNetCore.Mvc;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga().AddAntiforgery();
WebApplication app = builder.Build();
app.UseAntiforgery();
app.MapPost<Form>("/");
using HttpClient client = ClientOf(await StartAsync(app));

Assert.Equal(400, (int)(await client.PostAsync("/", new FormUrlEncodedContent([new("text", "a")]))).StatusCode);

record Form([FromForm] string Text) : ICommand<string>;

class Handler : IRequestHandler<Form, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Form request, CancellationToken cancellationToken) =>
        new("done");
}
