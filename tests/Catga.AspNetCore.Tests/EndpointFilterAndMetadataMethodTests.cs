using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks the methods that ASP.NET Core offers only for its own builder of an endpoint.</summary>
public sealed class EndpointFilterAndMetadataMethodTests
{
    [Fact]
    public async Task A_filter_is_added_by_its_type()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGet<FindItem>("/ours/{id}").WithTags("items").AddEndpointFilter<NamingFilter>();
            app.MapGroup("/group").AddEndpointFilter<NamingFilter>().MapGet<FindItem>("/{id}");
            app.MapGet("/theirs/{id}", (int id) => id).AddEndpointFilter<NamingFilter>();
        });

        Assert.Equal(nameof(FindItem), (await server.SendAsync("GET", "/ours/1")).Text);
        Assert.Equal(nameof(FindItem), (await server.SendAsync("GET", "/group/1")).Text);
        Assert.Equal(nameof(Int32), (await server.SendAsync("GET", "/theirs/1")).Text);
    }

    [Fact]
    public async Task Responses_and_the_body_can_be_described()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGet<FindItem>("/items/{id}").Produces<Address>().Produces(410).ProducesProblem(429);
            app.MapPost<AddItem>("/items").Accepts<Address>("application/json");
        });

        OpenApiOperation find = await server.DescriptionOfAsync("get", "/items/{id}");
        OpenApiOperation add = await server.DescriptionOfAsync("post", "/items");

        Assert.True(find.Response("200", "application/json").GetProperty("properties").TryGetProperty("street", out _));
        Assert.Contains("410", find.Statuses, StringComparer.Ordinal);
        Assert.Contains("429", find.Statuses, StringComparer.Ordinal);
        Assert.Equal(["street", "city"], add.BodyMembers);
    }

    internal sealed class NamingFilter : IEndpointFilter
    {
        public ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next) =>
            new(context.Arguments[0]!.GetType().Name);
    }
}
