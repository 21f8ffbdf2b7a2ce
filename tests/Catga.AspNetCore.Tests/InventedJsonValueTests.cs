using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that a handler gets no value from a JSON body that the client did not mean.</summary>
public sealed class InventedJsonValueTests(InventedJsonValueTests.Endpoints endpoints) : IClassFixture<InventedJsonValueTests.Endpoints>
{
    private KestrelTestApplication Server => endpoints.Server;

    [Theory]
    [InlineData("/prices", """{"sku":"a","prise":5}""", "price")]
    [InlineData("/prices", "{}", "sku price")]
    [InlineData("/shops/a/prices", """{"prise":5}""", "price")]
    [InlineData("/carts", """{"lines":[{"sku":"a","quantity":1},{"sku":"b"}]}""", "lines[1].quantity")]
    [InlineData("/carts", """{"lines":[{}]}""", "lines[0].sku lines[0].quantity")]
    [InlineData("/carts", """{"lines":[],"box":{"label":"a"}}""", "box.weight")]
    [InlineData("/carts/5", """{"lines":[{"sku":"a"}]}""", "lines[0].quantity")]
    [InlineData("/lines", """{"sku":"a"}""", "quantity")]
    public async Task An_omitted_parameter_is_refused_with_its_name(string path, string json, string fields)
    {
        Answer answer = await Server.SendAsync("POST", path, json);

        Assert.Equal((HttpStatusCode.BadRequest, fields), (answer.Status, answer.Status == HttpStatusCode.OK ? "" : string.Join(' ', answer.Refused)));
        Assert.Contains("is missing. Send it in the JSON body. It must be a", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/prices", """{"sku":"a","PRICE":0}""", """{"Sku":"a","Price":0,"IsOffer":false}""")]
    [InlineData("/shops/a/prices", """{"price":0}""", """{"Sku":"a","Price":0,"IsOffer":false}""")]
    [InlineData("/prepared", """{"sku":"a"}""", """{"Sku":"a","Price":0,"IsOffer":true}""")]
    [InlineData("/filtered", """{"sku":"a"}""", """{"Sku":"a","Price":7,"IsOffer":false}""")]
    [InlineData("/carts", """{"lines":[],"box":{"weight":0}}""", """{"Lines":[],"Box":{"Weight":0}}""")]
    [InlineData("/drafts", """{"draft":{}}""", """{"Id":0,"Draft":{"Id":0,"IsDone":false,"Rank":null,"Size":{"Value":0},"Owner":0,"Copies":1}}""")]
    public async Task Optional_values_and_those_that_the_server_sets_can_be_omitted(string path, string json, string bound) =>
        Assert.Equal(bound, await BindAsync(Server, path, json));

    [Fact]
    public async Task The_document_requires_a_number_but_no_bool()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => app.MapGroup("/shops/{sku}").MapPost<SetPrice>("/prices"),
            services => services.AddRequestHandler<SetPrice, string, EchoHandler<SetPrice>>());

        OpenApiOperation operation = await server.DescriptionOfAsync("post", "/shops/{sku}/prices");

        Assert.Equal("price", Assert.Single(operation.Body.GetProperty("required").EnumerateArray()).GetString());
    }

    [Theory]
    [InlineData("""{"role":99}""", "role", "must be one of 1 (User), 2 (Admin)")]
    [InlineData("""{"named":"99"}""", "named", "must be one of")]
    [InlineData("""{"named":"User, Admin"}""", "named", "must be one of")]
    [InlineData("""{"rights":4}""", "rights", "must be one of")]
    [InlineData("""{"weight":1e999}""", "weight", "must be a number from")]
    [InlineData("""{"validFor":"5"}""", "validFor", "must be a duration")]
    [InlineData("""{"parts":[{},{"ROLE":0}]}""", "parts[1].role", "must be one of")]
    [InlineData("""{"shares":{"a.b":1e99}}""", "shares['a.b']", "must be a number from")]
    public async Task A_value_that_a_query_string_cannot_have_is_refused(string json, string field, string explanation)
    {
        foreach (string path in (string[])["/grants", "/users/5/grants"])
        {
            Answer answer = await Server.SendAsync("POST", path, json);

            Assert.Equal(HttpStatusCode.BadRequest, answer.Status);
            Assert.Equal(field, Assert.Single(answer.Refused));
            Assert.Contains(explanation, answer.Text, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("""{"role":2,"named":"Admin","rights":3,"weight":1e300,"validFor":"5.00:00:00"}""")]
    [InlineData("""{"role":null,"rights":0,"weight":"1.5","validFor":"0","parts":[{},null]}""")]
    [InlineData("""{"status":499,"code":99,"open":99,"seconds":"5","unknown":{"role":99}}""")]
    [InlineData("""{"parts":[{"computed":99}]}""")]
    public async Task Defined_values_open_enums_and_custom_formats_are_accepted(string json)
    {
        foreach (string path in (string[])["/grants", "/users/5/grants"])
            Assert.Equal(HttpStatusCode.OK, (await Server.SendAsync("POST", path, json)).Status);
    }

    [Fact]
    public async Task The_rules_hold_with_generated_contracts_and_enum_names()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => app.MapPost<Echo<Parcel>>("/"),
            services => services.AddRequestHandler<Echo<Parcel>, string, EchoHandler<Echo<Parcel>>>().ConfigureHttpJsonOptions(json =>
            {
                json.SerializerOptions.TypeInfoResolverChain.Insert(0, ParcelContext.Default);
                json.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
            }));

        Assert.Equal("""{"Value":{"Role":2,"Floor":0}}""", await BindAsync(server, "/", """{"value":{"role":"Admin"}}"""));
        Assert.Equal("value.role", await BindAsync(server, "/", """{"value":{"role":99}}"""));
        Assert.Equal("value.role", await BindAsync(server, "/", """{"value":{}}"""));
    }

    private static async Task<string?> BindAsync(KestrelTestApplication server, string path, string json)
    {
        Answer answer = await server.SendAsync("POST", path, json);
        return answer.Status == HttpStatusCode.OK ? answer.Json.GetString() : string.Join(' ', answer.Refused);
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(
            app =>
            {
                app.MapPost<SetPrice>("/prices");
                app.MapGroup("/shops/{sku}").MapPost<SetPrice>("/prices");
                app.MapPost<SetPrice>("/prepared", (price, _) => price with { Price = 0, IsOffer = true });
                app.MapPost<SetPrice>("/filtered").AddEndpointFilter((call, next) =>
                {
                    call.Arguments[0] = call.GetArgument<SetPrice>(0) with { Price = 7 };
                    return next(call);
                });
                app.MapPost<FillCart>("/carts");
                app.MapPost<FillCart>("/carts/{id}");
                app.MapPost<AddLine>("/lines");
                app.MapPost<SaveDraft>("/drafts");
                app.MapPost<Grant>("/grants");
                app.MapPost<Grant>("/users/{id}/grants");
            },
            services => services
                .AddRequestHandler<SetPrice, string, EchoHandler<SetPrice>>()
                .AddRequestHandler<FillCart, string, EchoHandler<FillCart>>()
                .AddRequestHandler<AddLine, string, EchoHandler<AddLine>>()
                .AddRequestHandler<SaveDraft, string, EchoHandler<SaveDraft>>()
                .AddRequestHandler<Grant, string, EchoHandler<Grant>>());

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }

    internal enum Role { User = 1, Admin = 2 }

    [Flags]
    internal enum Rights { None = 0, Read = 1, Write = 2 }

    internal enum Code;

    internal sealed record SetPrice(string Sku, decimal Price, bool IsOffer) : ICommand<string>;

    internal sealed record Line(string Sku, int Quantity);

    internal sealed class Box(int weight)
    {
        public int Weight { get; } = weight;
    }

    internal sealed record FillCart(Line[] Lines, Box? Box) : ICommand<string>;

    internal sealed record AddLine([FromBody] Line Line) : ICommand<string>;

    internal readonly record struct Optional<T>(T Value);

    internal sealed record Draft(
        int Id, bool IsDone, int? Rank, Optional<int> Size, [property: JsonIgnore] int Version, [property: BindNever] int Owner, int Copies = 1);

    internal sealed record SaveDraft(int Id, Draft Draft, [property: JsonIgnore] int Version) : ICommand<string>;

    internal sealed record Part(Role Role = default)
    {
        public Role Computed => Role;
    }

    internal sealed record Grant(
        Role? Role, [property: JsonConverter(typeof(JsonStringEnumConverter))] Role? Named, Rights? Rights, double? Weight,
        TimeSpan? ValidFor, Part?[]? Parts, Dictionary<string, float>? Shares, HttpStatusCode? Status, Code? Code,
        [property: JsonConverter(typeof(OpenRoleConverter))] Role? Open,
        [property: JsonConverter(typeof(SecondsConverter))] TimeSpan Seconds = default) : ICommand<string>;

    internal sealed record Parcel(Role Role)
    {
        public int Floor { get; init; }
    }

    internal sealed record Echo<T>(T Value) : ICommand<string>;

    internal sealed class OpenRoleConverter : JsonConverter<Role>
    {
        public override Role Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => (Role)reader.GetInt32();

        public override void Write(Utf8JsonWriter writer, Role value, JsonSerializerOptions options) => writer.WriteNumberValue((int)value);
    }

    internal sealed class SecondsConverter : JsonConverter<TimeSpan>
    {
        public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            TimeSpan.FromSeconds(JsonSerializer.Deserialize<int>(ref reader, options));

        public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) => writer.WriteNumberValue(value.TotalSeconds);
    }

    [NotRegistered]
    private sealed class EchoHandler<TRequest> : IRequestHandler<TRequest, string>
        where TRequest : ICommand<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TRequest request, CancellationToken cancellationToken) => new(JsonSerializer.Serialize(request));
    }
}

[JsonSerializable(typeof(InventedJsonValueTests.Parcel))]
internal sealed partial class ParcelContext : JsonSerializerContext;
