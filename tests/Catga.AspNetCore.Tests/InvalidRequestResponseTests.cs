using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that a client learns what is wrong with its request.</summary>
public sealed class InvalidRequestResponseTests(InvalidRequestResponseTests.Endpoints endpoints) : IClassFixture<InvalidRequestResponseTests.Endpoints>
{
    private const int LargestBody = 10_000;

    private KestrelTestApplication Server => endpoints.Server;

    [Theory]
    [InlineData("POST", "/shops/1/items", "{}", "name")]
    [InlineData("POST", "/shops/1/items", """{"name":null}""", "name")]
    [InlineData("POST", "/shops/1/items", """{"name":5}""", "name")]
    [InlineData("POST", "/items", "{}", "name")]
    [InlineData("POST", "/items", """{"name":null}""", "name")]
    [InlineData("PUT", "/items/5/price", """{"currency":"EUR"}""", "price")]
    [InlineData("PUT", "/items/5/price", """{"currency":"EUR","price":"much"}""", "price")]
    [InlineData("PUT", "/items/5/price?price=", """{"currency":"EUR"}""", "price")]
    [InlineData("PUT", "/items/x/price", """{"currency":"EUR","price":1}""", "id")]
    [InlineData("PUT", "/items/5/place", """{"address":{"street":5}}""", "address.street")]
    [InlineData("PUT", "/items/5/place", """{"note":"soon"}""", "address")]
    [InlineData("POST", "/sent?express=maybe", """{"name":"tea"}""", "X-Customer,express")]
    [InlineData("GET", "/things", null, "word")]
    [InlineData("GET", "/things?word=tea&page=", null, "page")]
    [InlineData("GET", "/things?word=tea&page=1&page=2", null, "page")]
    [InlineData("GET", "/things?word=tea&colors=blue", null, "colors")]
    [InlineData("POST", "/jobs", """{"title":"tea"}""", "owner")]
    public async Task A_missing_or_invalid_value_returns_400_with_the_field_name(string method, string path, string? json, string fields)
    {
        Answer answer = await Server.SendAsync(method, path, json);

        Assert.Equal(HttpStatusCode.BadRequest, answer.Status);
        Assert.Equal(fields.Split(',').Order(), answer.Refused.Order());
    }

    [Theory]
    [InlineData("""{"name":"tea","name":"coffee"}""", HttpStatusCode.OK)]
    [InlineData("""{"name":"tea",}""", HttpStatusCode.BadRequest)]
    [InlineData("""{"name":"tea""", HttpStatusCode.BadRequest)]
    [InlineData("null", HttpStatusCode.BadRequest)]
    [InlineData("5", HttpStatusCode.BadRequest)]
    [InlineData("[]", HttpStatusCode.BadRequest)]
    [InlineData("tea", HttpStatusCode.BadRequest)]
    public async Task Malformed_json_never_causes_a_server_error(string json, HttpStatusCode status)
    {
        Answer whole = await Server.SendAsync("POST", "/items", json);
        Answer parts = await Server.SendAsync("POST", "/shops/1/items", json);

        Assert.Equal([status, status], [whole.Status, parts.Status]);
    }

    [Theory]
    [InlineData("/items", "text/plain")]
    [InlineData("/items", "application/json; charset=unknown")]
    [InlineData("/shops/1/items", "text/plain")]
    [InlineData("/shops/1/items", "application/json; charset=unknown")]
    [InlineData("/items/5/photos", "application/json")]
    public async Task A_wrong_content_type_returns_415(string path, string type)
    {
        using StringContent content = new("""{"name":"tea"}""");
        content.Headers.Remove("Content-Type");
        content.Headers.TryAddWithoutValidation("Content-Type", type);

        Answer answer = await Server.SendAsync("POST", path, content);

        Assert.Equal(HttpStatusCode.UnsupportedMediaType, answer.Status);
    }

    [Theory]
    [InlineData("/items")]
    [InlineData("/shops/1/items")]
    public async Task A_body_in_another_encoding_is_read(string path)
    {
        using StringContent content = new("""{"name":"thé","messageId":"00000000-0000-0000-0000-000000000000"}""",
            Encoding.Unicode, "application/json");

        Answer answer = await Server.SendAsync("POST", path, content);

        Assert.Equal(HttpStatusCode.OK, answer.Status);
    }

    [Theory]
    [InlineData("/items")]
    [InlineData("/shops/1/items")]
    public async Task A_body_over_the_limit_of_the_server_returns_413(string path)
    {
        Answer answer = await Server.SendAsync("POST", path, $$"""{"name":"{{new string('a', LargestBody)}}"}""");

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.Status);
    }

    [Fact]
    public async Task The_reason_is_sent_without_an_exception_handler_too()
    {
        await using KestrelTestApplication bare = await KestrelTestApplication.StartAsync(
            app => app.MapPut<PriceItem>("/items/{id}/price"),
            services => services.Configure<RouteHandlerOptions>(options => options.ThrowOnBadRequest = false),
            explainsErrors: false);

        Answer answer = await bare.SendAsync("PUT", "/items/5/price", """{"currency":"EUR"}""");

        Assert.Equal(HttpStatusCode.BadRequest, answer.Status);
        Assert.Equal(["price"], answer.Refused);
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(
            app =>
            {
                app.MapGroup("/shops/{shop}").MapPost<AddToShop>("/items");
                app.MapPost<AddItem>("/items");
                app.MapPost<AddJob>("/jobs");
                app.MapPut<PriceItem>("/items/{id}/price");
                app.MapPut<MoveItem>("/items/{id}/place");
                app.MapPost<SendItem>("/sent");
                app.MapPost<AddPhoto>("/items/{id}/photos").DisableAntiforgery();
                app.MapGet<FindThings>("/things");
            },
            services => services.Configure<KestrelServerOptions>(
                options => options.Limits.MaxRequestBodySize = LargestBody));

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
