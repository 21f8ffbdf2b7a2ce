using System.Net;
using Catga.AspNetCore;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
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
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.Accepted)]
    public async Task The_endpoint_keeps_a_status_that_its_handler_sets(HttpStatusCode status)
    {
        await using TestService web = await Create(static app => app.MapPost<Respond>("/status/{status}")).StartAsync();

        Assert.Equal(status, (await web.PostAsync($"/status/{(int)status}", "{}")).Status);
    }

    private static TestService Create(Action<WebApplication> map) => new()
    {
        Register = static services => services.AddRequestHandler<Respond, Unit, Handler<Respond>>(),
        Map = map,
    };

    [AttributeUsage(AttributeTargets.Class)]
    internal sealed class MeteredAttribute : Attribute;

    [Metered]
    [Authorize]
    internal sealed record Export(string Format) : ICommand;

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
