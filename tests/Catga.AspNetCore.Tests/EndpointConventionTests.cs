using Catga.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that filters and other conventions work as on the endpoints of ASP.NET Core.</summary>
public sealed class EndpointConventionTests
{
    [Fact]
    public async Task Filters_see_the_request_and_can_replace_it()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            RouteGroupBuilder shop = app.MapGroup("/shops/{shop}");
            shop.AddEndpointFilter(async (context, next) => $"{await next(context) is IResult}");
            shop.MapPost<AddToShop>("/items").AddEndpointFilter((context, next) =>
            {
                AddToShop item = context.GetArgument<AddToShop>(0);
                context.Arguments[0] = item with { Name = item.Name.ToUpperInvariant() };
                return next(context);
            });
            app.MapGroup("/open/{shop}").MapPost<AddToShop>("/items").AddEndpointFilter((context, next) =>
            {
                AddToShop item = context.GetArgument<AddToShop>(0);
                context.Arguments[0] = item with { Name = item.Name.ToUpperInvariant() };
                return next(context);
            });
        });

        Answer replaced = await server.SendAsync("POST", "/shops/1/items", """{"name":"tea"}""");
        Answer changed = await server.SendAsync("POST", "/open/1/items", """{"name":"tea"}""");

        Assert.Equal("True", replaced.Text);
        Assert.Equal("1 TEA", changed.Json.GetString());
    }

    [Fact]
    public async Task Metadata_of_the_application_wins()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
            ((RouteHandlerBuilder)app.MapPost<AddToShop>("/shops/{shop}/items")
                .WithName("add")
                .WithTags("shops"))
                .Produces<Address>(200));

        OpenApiOperation add = await server.DescriptionOfAsync("post", "/shops/{shop}/items");

        Assert.Equal("add", add.Operation.GetProperty("operationId").GetString());
        Assert.Equal("shops", add.Operation.GetProperty("tags")[0].GetString());
        Assert.True(add.Response("200", "application/json").GetProperty("properties").TryGetProperty("street", out _));
    }

    [Fact]
    public async Task A_generic_method_can_map_requests()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(MapCommand<AddToShop>);

        Answer answer = await server.SendAsync("POST", "/7/commands", """{"name":"tea"}""");

        Assert.Equal("7 tea", answer.Json.GetString());
    }

    private static void MapCommand<TCommand>(IEndpointRouteBuilder app)
        where TCommand : notnull => app.MapGroup("/{shop}").MapPost<TCommand>("/commands");
}
