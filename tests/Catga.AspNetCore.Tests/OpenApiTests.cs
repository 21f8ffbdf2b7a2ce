using System.Text.Json;
using Microsoft.AspNetCore.Builder;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks the real OpenAPI document against what the endpoints do.</summary>
public sealed class OpenApiTests(OpenApiTests.Endpoints endpoints) : IClassFixture<OpenApiTests.Endpoints>
{
    [Fact]
    public async Task The_body_schema_omits_members_bound_from_the_route_query_or_headers()
    {
        OpenApiOperation add = await endpoints.Server.DescriptionOfAsync("post", "/shops/{shop}/items");
        OpenApiOperation send = await endpoints.Server.DescriptionOfAsync("post", "/sent");

        Assert.Equal(["path shop"], add.Parameters);
        Assert.Equal(["name"], add.BodyMembers);
        Assert.Equal("Catga.AspNetCore.Tests", add.Operation.GetProperty("tags")[0].GetString());
        Assert.Equal(["header X-Customer", "query express"], send.Parameters);
        Assert.Equal(["name"], send.BodyMembers);
    }

    [Fact]
    public async Task The_body_does_not_contain_the_id_of_the_message()
    {
        OpenApiOperation add = await endpoints.Server.DescriptionOfAsync("post", "/items");

        Assert.Equal(["name"], add.BodyMembers);
        Assert.Equal(["name"], add.Body.GetProperty("required").EnumerateArray().Select(each => each.GetString()));
    }

    [Fact]
    public async Task A_single_object_is_the_body()
    {
        OpenApiOperation rename = await endpoints.Server.DescriptionOfAsync("put", "/items/{id}");

        Assert.Equal(["path id"], rename.Parameters);
        Assert.Equal(["name"], rename.BodyMembers);
        Assert.EndsWith("ItemName", rename.Operation.GetProperty("requestBody").GetProperty("content")
            .GetProperty("application/json").GetProperty("schema").GetProperty("$ref").GetString());
    }

    [Fact]
    public async Task An_idempotency_key_is_a_header()
    {
        OpenApiOperation add = await endpoints.Server.DescriptionOfAsync("post", "/keyed");

        Assert.Equal(["header Idempotency-Key"], add.Parameters);
        Assert.Equal(["name"], add.BodyMembers);
    }

    [Fact]
    public async Task A_query_lists_its_parameters()
    {
        OpenApiOperation find = await endpoints.Server.DescriptionOfAsync("get", "/things");

        Assert.Equal(["query word", "query colors", "query after", "query page", "query size"], find.Parameters);
        Assert.False(find.Operation.TryGetProperty("requestBody", out _));
    }

    [Fact]
    public async Task A_route_parameter_is_listed_even_if_the_request_does_not_contain_it()
    {
        OpenApiOperation add = await endpoints.Server.DescriptionOfAsync("post", "/{tenant}/items");

        Assert.Equal(["path tenant", "header Idempotency-Key"], add.Parameters);
        Assert.Equal(["name"], add.BodyMembers);
    }

    [Fact]
    public async Task An_upload_is_a_form()
    {
        OpenApiOperation upload = await endpoints.Server.DescriptionOfAsync("post", "/items/{id}/photos");

        Assert.Equal(["path id"], upload.Parameters);
        Assert.True(upload.Operation.GetProperty("requestBody").GetProperty("content")
            .TryGetProperty("multipart/form-data", out JsonElement form));
        Assert.Contains("\"file\"", form.GetRawText());
        Assert.Contains("\"title\"", form.GetRawText());
    }

    [Fact]
    public async Task Responses_are_documented_with_their_actual_content_types()
    {
        OpenApiOperation add = await endpoints.Server.DescriptionOfAsync("post", "/shops/{shop}/items");
        Answer added = await endpoints.Server.SendAsync("POST", "/shops/1/items", """{"name":"tea"}""");
        Answer refused = await endpoints.Server.SendAsync("POST", "/shops/1/items", "{}");

        Assert.Equal("string", add.Response("200", added.Type!.MediaType!).GetProperty("type").GetString());
        Assert.True(add.Response("400", refused.Type!.MediaType!).GetProperty("properties")
            .TryGetProperty("detail", out _));
    }

    [Fact]
    public async Task Every_error_that_a_handler_can_return_is_listed()
    {
        OpenApiOperation add = await endpoints.Server.DescriptionOfAsync("post", "/shops/{shop}/items");

        Assert.Equal(["200", "400", "401", "403", "404", "409", "503", "504"], add.Statuses.Order());
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGroup("/shops/{shop}").MapPost<AddToShop>("/items");
            app.MapPost<AddItem>("/items");
            app.MapGroup("/{tenant}").MapPost<AddItem>("/items");
            app.MapPut<RenameItem>("/items/{id}");
            app.MapPost<SendItem>("/sent");
            app.MapPost<AddKeyed>("/keyed");
            app.MapPost<AddPhoto>("/items/{id}/photos").DisableAntiforgery();
            app.MapGet<FindThings>("/things");
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
