using System.Net;
using System.Reflection;
using System.Text.Json;
using Catga.Cluster;
using Microsoft.AspNetCore.Http;

namespace Catga.AspNetCore.Tests;

public sealed class HttpEndpointTests(ShopWebApplicationFixture shop) : IClassFixture<ShopWebApplicationFixture>
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/items/1", HttpStatusCode.OK, """{"id":1,"name":"tea"}""")]
    [InlineData("/items/1?language=de", HttpStatusCode.OK, """{"id":1,"name":"Tee"}""")]
    [InlineData("/controller/1", HttpStatusCode.OK, """{"id":1,"name":"tea"}""")]
    [InlineData("/throws/1", HttpStatusCode.OK, """{"id":1,"name":"tea"}""")]
    [InlineData("/items/2", HttpStatusCode.Gone, "shop.sold_out")]
    [InlineData("/controller/2", HttpStatusCode.Gone, "shop.sold_out")]
    [InlineData("/throws/2", HttpStatusCode.Gone, "shop.sold_out")]
    [InlineData("/items/9", HttpStatusCode.NotFound, "There is no item 9.")]
    [InlineData("/items/x", HttpStatusCode.BadRequest, "catga.invalid")]
    public async Task A_query_returns_its_value_or_its_error(string path, HttpStatusCode status, string content)
    {
        using HttpResponseMessage response = await shop.Client.GetAsync(path, TestToken);

        Assert.Equal(status, response.StatusCode);
        Assert.Contains(content, await response.Content.ReadAsStringAsync(TestToken));
    }

    [Fact]
    public async Task Invalid_fields_have_the_names_that_the_client_uses()
    {
        using HttpResponseMessage response = await shop.Client.GetAsync("/items/4", TestToken);

        JsonElement problem = await response.Content.ReadFromJsonAsync<JsonElement>(TestToken);
        Assert.Equal(
            ["lines[0].unitPrice", IdempotencyKey.Header],
            problem.GetProperty("errors").EnumerateObject().Select(field => field.Name));
    }

    [Fact]
    public async Task A_client_learns_when_to_try_again()
    {
        using HttpResponseMessage response = await shop.Client.GetAsync("/items/3", TestToken);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal(TimeSpan.FromSeconds(1), response.Headers.RetryAfter?.Delta);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Commands_get_their_values_from_the_route_and_the_body()
    {
        using HttpResponseMessage renamed =
            await shop.Client.PutAsJsonAsync("/items/7", new ItemName("coffee"), TestToken);
        using HttpResponseMessage deleted = await shop.Client.DeleteAsync("/items/7", TestToken);

        Assert.Equal(new Item(7, "coffee"), await renamed.Content.ReadFromJsonAsync<Item>(TestToken));
        Assert.Equal(HttpStatusCode.NoContent, deleted.StatusCode);
    }

    [Fact]
    public async Task The_same_idempotency_key_gives_the_same_id()
    {
        Guid own = Guid.NewGuid();

        Assert.Equal(own, await AddAsync(own.ToString()));
        Assert.Equal(await AddAsync("monday-17"), await AddAsync("monday-17"));
        Assert.NotEqual(await AddAsync("monday-17"), await AddAsync("monday-18"));
        Assert.NotEqual(await AddAsync(key: null), await AddAsync(key: null));
    }

    [Theory]
    [InlineData("/keys")]
    [InlineData("/items")]
    public async Task An_invalid_idempotency_key_is_refused(string path)
    {
        using HttpResponseMessage response = await PostAsync(path, Guid.Empty.ToString());

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("must not be the empty GUID", await response.Content.ReadAsStringAsync(TestToken));
    }

    [Theory]
    [InlineData("")]
    [InlineData("   ")]
    [InlineData("a\tkey")]
    public void A_blank_idempotency_key_is_rejected(string key)
    {
        DefaultHttpContext context = new();
        context.Request.Headers[IdempotencyKey.Header] = key;

        CatgaResult<IdempotencyKey> read = IdempotencyKey.Read(context.Request);

        Assert.Equal([IdempotencyKey.Header], read.Error?.Details?.Keys ?? []);
    }

    [Theory]
    [InlineData("{", "The request body is not valid JSON: line 1, byte 2.")]
    [InlineData("""{"name":5}""", "name must be a string")]
    [InlineData("", "The request body is required and must be a JSON object.")]
    public async Task An_unreadable_body_is_explained(string body, string explanation)
    {
        using StringContent content = new(body, mediaType: new("application/json"));
        using HttpResponseMessage response = await shop.Client.PostAsync("/items", content, TestToken);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(explanation, await response.Content.ReadAsStringAsync(TestToken));
    }

    [Fact]
    public async Task OpenApi_describes_the_endpoints()
    {
        JsonElement paths =
            (await shop.Client.GetFromJsonAsync<JsonElement>("/openapi/v1.json", TestToken)).GetProperty("paths");

        JsonElement find = paths.GetProperty("/items/{id}").GetProperty("get");
        Assert.Equal(["id", "Language"], find.GetProperty("parameters").EnumerateArray()
            .Select(parameter => parameter.GetProperty("name").GetString()!), StringComparer.OrdinalIgnoreCase);
        Assert.EndsWith("Item", find.GetProperty("responses").GetProperty("200").GetProperty("content")
            .GetProperty("application/json").GetProperty("schema").GetProperty("$ref").GetString());
        Assert.True(paths.GetProperty("/items").GetProperty("post").TryGetProperty("requestBody", out _));
    }

    [Fact]
    public void Every_error_of_the_cluster_has_a_status()
    {
        string[] codes = [.. typeof(ClusterErrorCodes).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(field => (string)field.GetRawConstantValue()!)];

        Assert.NotEmpty(codes);
        Assert.Empty(codes.Except(new CatgaHttpOptions().StatusCodes.Keys));
    }

    private async Task<Guid> AddAsync(string? key)
    {
        using HttpResponseMessage response = await PostAsync("/items", key);
        return await response.Content.ReadFromJsonAsync<Guid>(TestToken);
    }

    private async Task<HttpResponseMessage> PostAsync(string path, string? key)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, path)
        {
            Content = JsonContent.Create(new { Name = "tea", MessageId = Guid.Empty }),
        };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        return await shop.Client.SendAsync(request, TestToken);
    }
}
