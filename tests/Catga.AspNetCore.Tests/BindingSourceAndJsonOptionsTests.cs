using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks requests that an endpoint cannot read, and the JSON settings of the application.</summary>
public sealed class BindingSourceAndJsonOptionsTests
{
    [Fact]
    public async Task A_member_without_a_source_is_refused_when_the_application_starts()
    {
        InvalidOperationException refused = await Assert.ThrowsAsync<InvalidOperationException>(
            () => KestrelTestApplication.StartAsync(MapQuery<MoveItem>));

        Assert.Equal(
            "The member Address of MoveItem has no source: GET requests have no body, and Address cannot be parsed from "
            + "a string. Implement IParsable<Address>, or add an attribute such as [FromServices] to the member.",
            refused.Message);
    }

    [Fact]
    public async Task The_json_settings_of_the_application_hold_for_each_member()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app =>
            {
                app.MapGroup("/shops/{shop_name}").MapPost<PaintShop>("/colors");
                app.MapPost<PaintShop>("/colors");
            },
            services => services.Configure<JsonOptions>(options =>
            {
                options.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
                options.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
                options.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
            }));

        Answer painted = await server.SendAsync("POST", "/shops/mine/colors", """{"wall_color":"Red","price":"7"}""");
        Answer whole = await server.SendAsync(
            "POST", "/colors", """{"shop_name":"mine","wall_color":"Red","price":"7"}""");
        Answer refused = await server.SendAsync("POST", "/shops/mine/colors", """{"wall_color":"Red","size":1}""");

        Assert.Equal("mine Red 7", painted.Json.GetString());
        Assert.Equal("mine Red 7", whole.Json.GetString());
        Assert.Equal(["size"], refused.Refused);
    }

    [Fact]
    public async Task A_null_is_not_refused_if_the_application_replaces_it()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGroup("/shops/{name}").MapPost<AddForUser>("/orders", (order, _) => order with { User = "Ann" });
            app.MapPost<AddForUser>("/orders", (order, _) => order with { User = "Ann" });
        });

        Answer parts = await server.SendAsync("POST", "/shops/tea/orders", """{"user":null}""");
        Answer whole = await server.SendAsync("POST", "/orders", """{"name":"tea","user":null}""");

        Assert.Equal($"tea Ann {Guid.Empty}", parts.Json.GetString());
        Assert.Equal($"tea Ann {Guid.Empty}", whole.Json.GetString());
    }

    // A generic method, because the analyzer would report the mistake.
    private static void MapQuery<TQuery>(IEndpointRouteBuilder app)
        where TQuery : notnull => app.MapGet<TQuery>("/items/{id}");
}
