using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that a value in a JSON body is bound to the member that the client intended.</summary>
public sealed class AmbiguousJsonBodyBindingTests(AmbiguousJsonBodyBindingTests.Endpoints endpoints) : IClassFixture<AmbiguousJsonBodyBindingTests.Endpoints>
{
    private KestrelTestApplication Server => endpoints.Server;

    [Theory]
    [InlineData("customers", """{"id":5,"name":"Ann"}""")]
    [InlineData("customers", """{"id":5,"nmae":"Ann"}""")]
    [InlineData("customers", """{"id":5,"name":"Ann","version":3}""")]
    [InlineData("customers", """{"id":5,"name":"Ann","company":{"name":"Tea"}}""")]
    [InlineData("customers", "\uFEFF{\"id\":5,\"n\\u0061me\":\"Ann\"}")]
    [InlineData("labels", """{"id":5,"name":"Ann"}""")]
    [InlineData("labels", """{"id":5,"name":"Ann","labels":{"color":"red"}}""")]
    [InlineData("notes", """{"id":5,"note":null}""")]
    [InlineData("notes", """{"id":5,"note":"tea","extra":null}""")]
    public async Task A_body_that_names_the_members_is_read_as_in_minimal_apis(string path, string json)
    {
        Answer ours = await Server.SendAsync("PATCH", $"/{path}/5", json);
        Answer theirs = await Server.SendAsync("PATCH", $"/theirs/{path}", json);

        Assert.Equal(HttpStatusCode.OK, theirs.Status);
        Assert.Equal(theirs.Text, BoundValueFormatter.In(ours));
    }

    [Theory]
    [InlineData("/customers/5", """{"name":"Tea","city":"Rome","phone":"1"}""", "400 name")]
    [InlineData("/labels/5", """{"name":"Ann","color":"red"}""", "400 name")]
    [InlineData("/places/5", """{"adress":{"street":"Main Street"}}""", "400 address")]
    [InlineData("/prices/5", """{"price":null,"currency":"EUR"}""", "400 price")]
    [InlineData("/shapes/5", """{"shape":{"size":1}}""", "400 shape")]
    [InlineData("/shapes", """{"shape":{"size":1}}""", "400 shape")]
    public async Task An_ambiguous_value_is_rejected_with_the_field_name(string path, string json, string refusal) =>
        Assert.Equal(refusal, BoundValueFormatter.In(await Server.SendAsync("PATCH", path, json)));

    [Theory]
    [InlineData("/labels/5", """{"color":"red"}""", """{"id":5,"name":null,"labels":{"color":"red"}}""")]
    [InlineData(
        "/labels/5?name=Ann", """{"name":"a","b":1}""", """{"id":5,"name":"Ann","labels":{"name":"a","b":1}}""")]
    [InlineData("/shapes/5", """{"$type":"circle","size":1}""", """{"id":5,"shape":{"$type":"circle","size":1}}""")]
    public async Task A_single_object_member_can_still_bind_from_the_whole_body(string path, string json, string arrived) =>
        Assert.Equal(arrived, BoundValueFormatter.In(await Server.SendAsync("PATCH", path, json)));

    [Theory]
    [InlineData("/customers/5", """{"größe":1}""", "application/json", 400)]
    [InlineData("/customers/5", """{"\ud800":1}""", "application/json", 400)]
    [InlineData("/customers/5", """{"name":"Jörg"}""", "application/json", 400)]
    [InlineData("/labels/5", """{"labels":{"größe":1}}""", "application/json", 400)]
    [InlineData("/labels", """{"labels":{"größe":1}}""", "application/json", 400)]
    [InlineData("/customers/5", """{"name":"Jörg"}""", "application/json; charset=iso-8859-1", 200)]
    [InlineData("/customers/5", "{}", "application/json; charset=utf-7", 415)]
    public async Task Text_in_another_encoding_does_not_cause_a_server_error(
        string path, string json, string type, int status)
    {
        using ByteArrayContent content = new(Encoding.Latin1.GetBytes(json));
        content.Headers.TryAddWithoutValidation("Content-Type", type);

        Answer answer = await Server.SendAsync("PATCH", path, content);

        Assert.Equal(status, (int)answer.Status);
    }

    public sealed record Company(string? Name, string? City);

    public sealed record EditClient(int Id, string? Name = null, Company? Company = null, string? Phone = null)
        : ICommand<JsonElement>;

    internal sealed record EditLabels(int Id, string? Name = null, Dictionary<string, object>? Labels = null)
        : ICommand<JsonElement>;

    public sealed record EditNote(int Id, Note Note, Note Extra = default) : ICommand<JsonElement>;

    public sealed record EditShape(int Id, Shape? Shape = null) : ICommand<JsonElement>;

    [JsonDerivedType(typeof(Circle), "circle")]
    public abstract record Shape;

    public sealed record Circle(int Size) : Shape;

    [JsonConverter(typeof(NoteConverter))]
    public readonly record struct Note(string? Text);

    internal sealed class NoteConverter : JsonConverter<Note>
    {
        public override Note Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetString() ?? "removed");

        public override void Write(Utf8JsonWriter writer, Note value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Text);
    }

    internal sealed class EditHandler :
        IRequestHandler<EditClient, JsonElement>, IRequestHandler<EditLabels, JsonElement>,
        IRequestHandler<EditNote, JsonElement>, IRequestHandler<EditShape, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            EditClient request, CancellationToken cancellationToken) => BoundValueFormatter.AsJson(request);

        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            EditLabels request, CancellationToken cancellationToken) => BoundValueFormatter.AsJson(request);

        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            EditNote request, CancellationToken cancellationToken) => BoundValueFormatter.AsJson(request);

        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            EditShape request, CancellationToken cancellationToken) => BoundValueFormatter.AsJson(request);
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapPatch<EditClient>("/customers/{id}");
            app.MapPatch<EditLabels>("/labels/{id}");
            app.MapPatch<EditLabels>("/labels");
            app.MapPatch<EditNote>("/notes/{id}");
            app.MapPatch<EditShape>("/shapes/{id}");
            app.MapPatch<EditShape>("/shapes");
            app.MapPatch<MoveItem>("/places/{id}");
            app.MapPatch<PriceItem>("/prices/{id}");
            app.MapPatch("/theirs/customers", (EditClient request) => request);
            app.MapPatch("/theirs/labels", (EditLabels request) => request);
            app.MapPatch("/theirs/notes", (EditNote request) => request);
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
