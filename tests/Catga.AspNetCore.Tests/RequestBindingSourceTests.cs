using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks where the values of requests come from, with real HTTP requests.</summary>
public sealed class RequestBindingSourceTests(RequestBindingSourceTests.Endpoints endpoints) : IClassFixture<RequestBindingSourceTests.Endpoints>
{
    private KestrelTestApplication Server => endpoints.Server;

    [Fact]
    public async Task A_route_parameter_of_a_group_takes_precedence_over_the_body()
    {
        Answer answer = await Server.SendAsync("POST", "/shops/mine/items", """{"shop":"yours","name":"tea"}""");

        Assert.Equal("mine tea", answer.Json.GetString());
    }

    [Theory]
    [InlineData("""{"name":"tea"}""", "5 tea - -")]
    [InlineData("""{"name":"tea","quantity":3,"tags":["hot","green"]}""", "5 tea 3 hot+green")]
    [InlineData("""{"Name":null,"quantity":3}""", "5 - 3 -")]
    [InlineData("""{"id":6,"tags":["hot"]}""", "5 - - hot")]
    [InlineData("""["hot","green"]""", "5 - - hot+green")]
    [InlineData("{}", "5 - - -")]
    [InlineData("null", "5 - - -")]
    [InlineData(null, "5 - - -")]
    public async Task Optional_members_that_are_not_in_the_route_come_from_the_body(string? json, string arrived)
    {
        Answer answer = await Server.SendAsync("PUT", "/items/5", json);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    [Theory]
    [InlineData("/items/5/price", """{"price":1.5,"currency":"EUR"}""")]
    [InlineData("/items/5/price?currency=EUR", """{"price":1.5}""")]
    [InlineData("/items/5/price?price=1.5&currency=EUR", null)]
    [InlineData("/items/5/price?Price=1.5&Currency=EUR", """{"price":1.5}""")]
    public async Task Required_members_that_are_not_in_the_route_come_from_the_body_or_the_query(string path, string? json)
    {
        Answer answer = await Server.SendAsync("PUT", path, json);

        Assert.Equal("5 1.5 EUR", answer.Json.GetString());
    }

    [Fact]
    public async Task Different_values_in_the_body_and_the_query_are_refused()
    {
        Answer answer = await Server.SendAsync(
            "PUT", "/items/5/price?currency=USD", """{"price":1.5,"currency":"EUR"}""");

        Assert.Equal(HttpStatusCode.BadRequest, answer.Status);
        Assert.Equal(["currency"], answer.Refused);
    }

    [Theory]
    [InlineData("/items/5/place", """{"street":"Main Street","city":"Rome"}""", "5 Main Street Rome -")]
    [InlineData("/items/5/place?note=soon", """{"street":"Main Street"}""", "5 Main Street - soon")]
    [InlineData("/items/5/place", """{"address":{"street":"Main Street"},"note":"soon"}""", "5 Main Street - soon")]
    [InlineData("/items/5/place", """{"street":"Main Street","note":"soon"}""", "5 Main Street - soon")]
    public async Task A_single_object_member_binds_from_the_whole_body_or_from_a_property_of_it(string path, string json, string arrived)
    {
        Answer answer = await Server.SendAsync("PUT", path, json);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    [Theory]
    [InlineData("""{"name":"Ann"}""", "5 Ann - -")]
    [InlineData("""{"contact":{"name":"Bob"}}""", "5 - Bob -")]
    [InlineData("""{"name":"Bob","phone":"1"}""", "5 - Bob 1")]
    [InlineData("{}", "5 - - -")]
    public async Task An_optional_object_is_not_replaced_by_a_change_of_other_members(string json, string arrived)
    {
        Answer answer = await Server.SendAsync("PATCH", "/customers/5", json);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    [Theory]
    [InlineData("""{"name":"coffee"}""")]
    [InlineData("""{"name":{"name":"coffee"}}""")]
    public async Task An_object_can_contain_a_member_with_its_own_name(string json)
    {
        Answer answer = await Server.SendAsync("PUT", "/items/5/name", json);

        Assert.Equal("coffee", answer.Json.GetProperty("name").GetString());
    }

    [Fact]
    public async Task Binding_attributes_on_members_take_precedence_over_the_body()
    {
        Answer answer = await Server.SendAsync(
            "POST", "/sent?express=true", """{"name":"tea","customer":"Eve","express":false}""", ("X-Customer", "Ann"));

        Assert.Equal("Ann True tea", answer.Json.GetString());
    }

    [Fact]
    public async Task A_member_with_FromBody_is_the_whole_body()
    {
        Answer answer = await Server.SendAsync("PUT", "/places/5", """{"street":"Main Street","city":"Rome"}""");

        Assert.Equal("5 Main Street Rome", answer.Json.GetString());
    }

    [Fact]
    public async Task An_upload_arrives_with_its_fields()
    {
        using MultipartFormDataContent form = new()
        {
            { new StringContent("Tea"), "title" },
            { new ByteArrayContent([1, 2, 3]), "file", "tea.png" },
        };

        Answer answer = await Server.SendAsync("POST", "/items/5/photos", form);

        Assert.Equal("5 Tea tea.png 3", answer.Json.GetString());
    }

    [Theory]
    [InlineData("/profile", "Name=Ann&Age=30", "Ann 30")]
    [InlineData("/items/5/sender", "Street=Main+Street&City=Rome", "5 Main Street Rome")]
    public async Task Fields_of_a_form_arrive(string path, string fields, string arrived)
    {
        using StringContent form = new(fields, Encoding.UTF8, "application/x-www-form-urlencoded");

        Answer answer = await Server.SendAsync("POST", path, form);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    [Fact]
    public async Task Services_and_the_context_come_from_the_server()
    {
        Answer answer = await Server.SendAsync("POST", "/asked", """{"name":"tea"}""");

        Assert.Equal("POST anonymous True True tea", answer.Json.GetString());
    }

    [Fact]
    public async Task A_member_can_be_the_idempotency_key()
    {
        Guid key = Guid.NewGuid();

        Answer answer = await Server.SendAsync(
            "POST", "/keyed", """{"name":"tea","key":{"isGiven":false}}""", ("Idempotency-Key", key.ToString()));

        Assert.Equal($"tea True {key}", answer.Json.GetString());
    }

    [Fact]
    public async Task The_application_can_set_members_that_the_client_does_not_send()
    {
        Answer answer = await Server.SendAsync("POST", "/shops/7/orders", """{"name":"tea"}""");

        Assert.Equal($"tea Ann {Guid.Empty}", answer.Json.GetString());
    }

    [Theory]
    [InlineData("/things?word=tea", "tea 1 20 Green ")]
    [InlineData("/things?Word=tea&page=2&size=5&colors=red&colors=Green&after=T7", "tea 2 5 Red+Green 7")]
    public async Task A_class_keeps_the_defaults_of_members_that_are_not_in_the_query(string path, string arrived)
    {
        Answer answer = await Server.SendAsync("GET", path);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    [Theory]
    [InlineData("{}", "7 unnamed   nobody")]
    [InlineData(
        """{"name":"tea","places":[{"street":"A"},{"street":"B"}],"unit_price":2.5,"approvedBy":"Eve"}""",
        "7 tea A+B 2.5 nobody")]
    public async Task A_class_with_setters_gets_its_values_from_the_body(string json, string arrived)
    {
        Answer answer = await Server.SendAsync("PATCH", "/things/T7", json);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    [Theory]
    [InlineData("""{"count":3}""", "7 3")]
    [InlineData("{}", "7 1")]
    public async Task A_struct_keeps_its_default_values(string json, string arrived)
    {
        Answer answer = await Server.SendAsync("POST", "/things/T7/count", json);

        Assert.Equal(arrived, answer.Json.GetString());
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            RouteGroupBuilder shop = app.MapGroup("/shops/{shop}");
            shop.MapPost<AddToShop>("/items");
            shop.MapPost<AddForUser>("/orders", (order, _) => order with { User = "Ann" });
            app.MapPut<EditItem>("/items/{id}");
            app.MapPut<PriceItem>("/items/{id}/price");
            app.MapPut<MoveItem>("/items/{id}/place");
            app.MapPut<RenameItem>("/items/{id}/name");
            app.MapPatch<EditCustomer>("/customers/{id}");
            app.MapPost<SendItem>("/sent");
            app.MapPut<ReplaceAddress>("/places/{key}");
            app.MapGroup("").DisableAntiforgery().MapPost<AddPhoto>("/items/{id}/photos");
            app.MapPost<SaveProfile>("/profile").DisableAntiforgery();
            app.MapPost<SaveAddress>("/items/{id}/sender").DisableAntiforgery();
            app.MapPost<AskServer>("/asked");
            app.MapPost<AddKeyed>("/keyed");
            app.MapGet<FindThings>("/things");
            app.MapPatch<ChangeThing>("/things/{id}");
            app.MapPost<CountThing>("/things/{id}/count");
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
