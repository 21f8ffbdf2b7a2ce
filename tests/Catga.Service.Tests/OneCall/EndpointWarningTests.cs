using System.Net;
using Catga.AspNetCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Catga.Service.Tests.OneCall;

/// <summary>Endpoints that do something other than their code suggests.</summary>
public sealed class EndpointWarningTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task The_status_endpoint_gets_the_authorization_of_its_command_but_not_the_own_attributes()
    {
        await using TestService web = await BackgroundEndpointTestApplication.Create(
            databases.Create(),
            static services => services.AddAuthorization().AddRequestHandler<Export, Unit, Handler<Export>>(),
            static app => app.MapBackground<Export>("/exports")).StartAsync();

        IReadOnlyList<Endpoint> endpoints = web.Services.Get<EndpointDataSource>().Endpoints;

        Assert.Equal(1, endpoints.Count(each => each.Metadata.GetMetadata<MeteredAttribute>() is not null));
        Assert.Equal(2, endpoints.Count(each => each.Metadata.GetMetadata<AuthorizeAttribute>() is not null));
    }

    [Theory]
    [InlineData("/journeys", "/{journey-id}/name", "{journey-id}")]
    [InlineData("/trips/{journey_id}", "/name", "{journey_id}")]
    public async Task A_route_parameter_that_only_resembles_a_member_is_refused(string group, string route, string parameter)
    {
        await using TestService web = Create(app => app.MapGroup(group).MapPut<Rename>(route));

        // Only the complete endpoint knows the parameters of its group.
        string refusal = (await Assert.ThrowsAsync<InvalidOperationException>(
            async () => _ = (await web.StartAsync()).Services.Get<EndpointDataSource>().Endpoints)).Message;

        Assert.StartsWith("CATGA7516", refusal, StringComparison.Ordinal);
        Assert.Contains($"JourneyId of Rename does not come from the route parameter {parameter}", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Route_parameters_that_are_bound_or_unrelated_are_not_reported()
    {
        await using TestService web = await Create(static app =>
        {
            app.MapPut<Rename>("/{api-version}/journeys/{journeyId}/name");
            app.MapPut<Rename>("/prepared/{journey-id}", static (command, _) => command with { JourneyId = 7 });
            app.MapPut<Close>("/journeys/{journey-id}/closed");
        }).StartAsync();

        Assert.NotEmpty(web.Services.Get<EndpointDataSource>().Endpoints);

        Assert.Equal(0, web.CountWarnings("CATGA7516"));
    }

    [Fact]
    public async Task A_status_that_the_endpoint_replaces_is_reported_once()
    {
        await using TestService web = await Create(static app => app.MapPost<Respond>("/status/{status}")).StartAsync();
        await web.PostAsync("/status/204", "{}");
        Assert.Equal(0, web.CountWarnings("CATGA7517"));

        foreach (string status in (string[])["404", "409", "302"])
            Assert.Equal(HttpStatusCode.NoContent, (await web.PostAsync($"/status/{status}", "{}")).Status);

        Assert.Equal(1, web.CountWarnings("CATGA7517"));
    }

    private static TestService Create(Action<WebApplication> map) => new()
    {
        Register = static services => services.AddRequestHandler<Rename, Unit, Handler<Rename>>()
            .AddRequestHandler<Close, Unit, Handler<Close>>()
            .AddRequestHandler<Respond, Unit, Handler<Respond>>(),
        Map = map,
    };

    [AttributeUsage(AttributeTargets.Class)]
    internal sealed class MeteredAttribute : Attribute;

    [Metered]
    [Authorize]
    internal sealed record Export(string Format) : ICommand;

    internal sealed record Rename(int JourneyId, string Name) : ICommand;

    internal sealed record Close([FromRoute(Name = "journey-id")] int JourneyId) : ICommand;

    internal sealed record Respond(int Status, HttpContext Context) : ICommand;

    [Background(KeepsResult = true)]
    internal sealed class Handler<TCommand> : IRequestHandler<TCommand, Unit>
        where TCommand : ICommand
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(TCommand request, CancellationToken cancellationToken)
        {
            if (request is Respond respond)
                respond.Context.Response.StatusCode = respond.Status;
            return new(CatgaResult.Success());
        }
    }
}
