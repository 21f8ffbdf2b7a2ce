using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks forms and files, as browsers send them.</summary>
public sealed class FormBindingTests(FormBindingTests.Endpoints endpoints) : IClassFixture<FormBindingTests.Endpoints>
{
    private const string Multipart = "multipart/form-data; boundary=b";
    private const string Field = "--b\r\nContent-Disposition: form-data; name=\"title\"\r\n";

    private KestrelTestApplication Server => endpoints.Server;

    [Theory]
    [InlineData("/people", "age=&born=&isMember=true&sizes=1")]
    [InlineData("/people", "age=30&born=2026-01-02&sizes=1")]
    [InlineData("/people", "isMember=true&isMember=false&sizes=1&sizes=2")]
    [InlineData("/people", "sizes[0]=1&sizes[1]=2")]
    [InlineData("/nested", "age=&born=&sizes=1")]
    [InlineData("/nested", "age=30&isMember=true&isMember=false&sizes[0]=1")]
    public async Task Fields_are_read_as_in_minimal_apis(string path, string fields)
    {
        Answer ours = await PostAsync(path, $"{fields}&level=2");
        Answer theirs = await PostAsync("/theirs/people", $"{fields}&level=2");

        Assert.Equal(HttpStatusCode.OK, theirs.Status);
        Assert.Equal(theirs.Text, BoundValueFormatter.In(ours));
    }

    [Theory]
    [InlineData("/people", "isMember=on", "isMember", "true")]
    [InlineData("/people", "isMember=false&isMember=on", "isMember", "true")]
    [InlineData("/people", "level=", "level", "1")]
    [InlineData("/people", "sizes=", "sizes", "[]")]
    [InlineData("/people", "sizes[]=1&sizes[]=2", "sizes", "[1,2]")]
    [InlineData("/nested", "isMember=on", "isMember", "true")]
    [InlineData("/nested", "person.age=30", "age", "30")]
    [InlineData("/albums/5?title=Tea", "other=1", "title", "\"Tea\"")]
    [InlineData("/albums/5", "approvedBy=Eve", "approvedBy", "null")]
    public async Task A_field_in_the_format_that_browsers_send_is_bound(string path, string fields, string member, string value)
    {
        Answer answer = await PostAsync(path, fields);

        Assert.Equal(HttpStatusCode.OK, answer.Status);
        Assert.Equal(value, answer.Json.GetProperty(member).GetRawText());
    }

    [Theory]
    [InlineData("/people", "price=1,5", "400 price")]
    [InlineData("/people", "born=01.02.2026", "400 born")]
    [InlineData("/nested", "price=1,5", "400 price")]
    [InlineData("/nested", "person.born=01.02.2026", "400 person.born")]
    [InlineData("/nested", "level=", "400 level")]
    [InlineData("/nested", "sizes[0]=x", "400 sizes[0]")]
    public async Task An_ambiguous_field_is_rejected_with_its_name(string path, string fields, string refusal) =>
        Assert.Equal(refusal, BoundValueFormatter.In(await PostAsync(path, fields)));

    [Fact]
    public async Task Several_files_arrive_as_in_minimal_apis()
    {
        Answer ours = await UploadAsync(Server, "/albums/5", "photos", "photos");
        Answer theirs = await UploadAsync(Server, "/theirs/albums", "photos", "photos");

        Assert.Equal("""["0.png","1.png"]""", theirs.Text);
        Assert.Equal(theirs.Text, ours.Json.GetProperty("photos").GetRawText());
    }

    [Theory]
    [InlineData("pages,pages,back[]", "\"0.png,1.png 2.png\"")]
    [InlineData("pages", "\"0.png \"")]
    [InlineData("page,page", "400 page")]
    public async Task Files_for_a_required_list_are_bound_or_rejected_with_the_field_name(string fields, string outcome)
    {
        await using KestrelTestApplication server =
            await KestrelTestApplication.StartAsync(app => app.MapPost<AddScans>("/").DisableAntiforgery());

        Assert.Equal(outcome, BoundValueFormatter.In(await UploadAsync(server, "/", fields.Split(','))));
    }

    [Fact]
    public async Task A_second_file_for_one_member_is_rejected_with_the_field_name() =>
        Assert.Equal("400 cover", BoundValueFormatter.In(await UploadAsync(Server, "/albums/5", "cover", "cover")));

    [Fact]
    public async Task An_empty_file_input_is_not_bound_as_a_file()
    {
        const string Empty = "--b\r\nContent-Disposition: form-data; name=\"photos\"; filename=\"\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\n\r\n--b--\r\n";

        Answer answer = await PostAsync("/albums/5", Empty, Multipart);

        Assert.Equal("[]", answer.Json.GetProperty("photos").GetRawText());
    }

    [Theory]
    [InlineData(Field + "\r\nTe")]
    [InlineData(Field)]
    [InlineData("tea")]
    public async Task A_truncated_form_is_rejected_as_in_minimal_apis(string body)
    {
        Answer ours = await PostAsync("/photos/5", body, Multipart);
        Answer theirs = await PostAsync("/theirs/albums", body, Multipart);

        Assert.Equal([HttpStatusCode.BadRequest, HttpStatusCode.BadRequest], [theirs.Status, ours.Status]);
    }

    [Theory]
    [InlineData("age=1", "application/x-www-form-urlencoded; charset=utf-7")]
    [InlineData(Field + "Content-Type: text/plain; charset=utf-7\r\n\r\nTea\r\n--b--\r\n", Multipart)]
    public async Task A_form_in_a_forbidden_encoding_is_refused(string body, string type) =>
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync("/people", body, type)).Status);

    private async Task<Answer> PostAsync(string path, string body, string type = "application/x-www-form-urlencoded")
    {
        using ByteArrayContent content = new(Encoding.UTF8.GetBytes(body));
        content.Headers.TryAddWithoutValidation("Content-Type", type);
        return await Server.SendAsync("POST", path, content);
    }

    private static async Task<Answer> UploadAsync(KestrelTestApplication server, string path, params string[] fields)
    {
        using MultipartFormDataContent form = [];
        foreach ((int index, string field) in fields.Index())
            form.Add(new ByteArrayContent([1]), field, FormattableString.Invariant($"{index}.png"));
        return await server.SendAsync("POST", path, form);
    }

    public sealed record AddPerson(
        [FromForm] int? Age, DateOnly? Born, decimal? Price, bool IsMember, int[] Sizes, int Level = 1)
        : ICommand<JsonElement>;

    public sealed class Person
    {
        public int? Age { get; set; }

        public DateOnly? Born { get; set; }

        public decimal? Price { get; set; }

        public bool IsMember { get; set; }

        public int[] Sizes { get; set; } = [];

        public int Level { get; set; } = 1;
    }

    public sealed record AddNested([FromForm] Person Person) : ICommand<JsonElement>;

    public sealed record AddAlbum(int Id, string? Title, IFormFile? Cover) : ICommand<JsonElement>
    {
        public IReadOnlyList<IFormFile> Photos { get; init; } = [];

        [JsonIgnore]
        public string? ApprovedBy { get; init; }
    }

    internal sealed record AddScans(List<IFormFile> Pages, [FromForm(Name = "back")] IFormFile[] Backs)
        : ICommand<JsonElement>;

    public sealed class Album
    {
        public IReadOnlyList<IFormFile> Photos { get; set; } = [];
    }

    internal sealed class FormHandler :
        IRequestHandler<AddPerson, JsonElement>, IRequestHandler<AddNested, JsonElement>,
        IRequestHandler<AddAlbum, JsonElement>, IRequestHandler<AddScans, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            AddPerson request, CancellationToken cancellationToken) => BoundValueFormatter.AsJson(request);

        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            AddNested request, CancellationToken cancellationToken) => BoundValueFormatter.AsJson(request.Person);

        public ValueTask<CatgaResult<JsonElement>> HandleAsync(AddAlbum request, CancellationToken cancellationToken) =>
            BoundValueFormatter.AsJson(new { request.Title, request.ApprovedBy, Photos = NamesOf(request.Photos) });

        public ValueTask<CatgaResult<JsonElement>> HandleAsync(AddScans request, CancellationToken cancellationToken) =>
            BoundValueFormatter.AsJson($"{string.Join(',', NamesOf(request.Pages))} {string.Join(',', NamesOf(request.Backs))}");
    }

    private static IEnumerable<string> NamesOf(IEnumerable<IFormFile> files) => files.Select(file => file.FileName);

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            RouteGroupBuilder forms = app.MapGroup("").DisableAntiforgery();
            forms.MapPost<AddPerson>("/people");
            forms.MapPost<AddNested>("/nested");
            forms.MapPost<AddAlbum>("/albums/{id}");
            forms.MapPost<AddPhoto>("/photos/{id}");
            forms.MapPost("/theirs/people", ([FromForm] Person person) => person);
            forms.MapPost("/theirs/albums", ([FromForm] Album album) => NamesOf(album.Photos));
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
