// Clients send a value that a filter reads, a file with a wrong name, and a name that two types have.
using Catga.AspNetCore;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga();
WebApplication app = builder.Build();
app.MapGet<Search>("/").AddEndpointFilter((call, next) =>
{
    call.GetArgument<Search>(0).Near = new("", call.HttpContext.Request.Query["near"]!);
    return next(call);
});
app.MapPost<Upload>("/").DisableAntiforgery();
app.MapPut<Edit>("/{id}");
using HttpClient client = ClientOf(await StartAsync(app));

Assert.Equal("Rome", await client.GetFromJsonAsync<string>("/?near=Rome"));
MultipartFormDataContent form = new() { { new StringContent("a"), "preview", "preview.png" } };
Assert.Equal(400, (int)(await client.PostAsync("/", form)).StatusCode);
HttpResponseMessage edited = await client.PutAsJsonAsync("/1", new { name = "Tea", city = "Rome", phone = "5" });
Assert.Equal(400, (int)edited.StatusCode);
edited = await client.PutAsJsonAsync("/1", new { company = new { name = "Tea", city = "Rome" }, phone = "5" });
Assert.Equal("Tea 5", await edited.Content.ReadFromJsonAsync<string>());

record Company(string Name, string City);

record Upload(IFormFile? Photo) : ICommand<string>;

record Edit(int Id, string? Name, string? Phone, Company Company) : ICommand<string>;

record Search : IQuery<string>
{
    [System.Text.Json.Serialization.JsonIgnore]
    public Company? Near { get; set; }
}

class Handler :
    IRequestHandler<Search, string>,
    IRequestHandler<Upload, string>,
    IRequestHandler<Edit, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Search request, CancellationToken cancellationToken) =>
        new(request.Near!.City);

    public ValueTask<CatgaResult<string>> HandleAsync(Upload request, CancellationToken cancellationToken) =>
        new("done");

    public ValueTask<CatgaResult<string>> HandleAsync(Edit request, CancellationToken cancellationToken) =>
        new($"{request.Company.Name} {request.Phone}");
}
