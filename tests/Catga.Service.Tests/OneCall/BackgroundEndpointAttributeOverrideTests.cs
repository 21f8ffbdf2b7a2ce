using System.Net;
using Catga.Service.Tests.Shop;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;
using ExportContext = Catga.Service.Tests.OneCall.BackgroundEndpointTests.ExportContext;

namespace Catga.Service.Tests.OneCall;

public sealed class BackgroundEndpointAttributeOverrideTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_attribute_that_overrides_a_convention_of_MapBackground_itself_still_applies_and_is_reported()
    {
        await using TestService web = await new TestService("Catga:Http:Attributes=Override")
        {
            Register = services => services.AddDbContext<ExportContext>(databases.Create(isPostgres: false))
                .AddRequestHandler<Open, string, JsonIgnoredMemberStartupWarningTests.QueuedHandler<Open>>()
                .AddAuthorization(static options => options.FallbackPolicy = options.DefaultPolicy)
                .WithDatabase<ExportContext>(),
            Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestToken),
            Map = static app =>
            {
                app.MapBackground<Open>("/own").RequireAuthorization();
                app.MapBackground<Open>("/host").RequireHost("internal");
                app.MapBackground<Open>("/plain");
                app.MapBackground<Open>("/opened").RequireAuthorization().AllowAnonymous();
                app.MapGroup("/outer").RequireAuthorization().RequireHost("internal").MapBackground<Open>("/group");
            },
        }.StartAsync();

        using HttpResponseMessage response = await web.Http.PostAsJsonAsync("/own", new Open("csv"), TestToken);

        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        Assert.Equal(
            ["[AllowAnonymous] of Open overrides a convention of /own", "[Host] of Open overrides a convention of /host"],
            web.Warnings.Split("CATGA1950: ").Skip(1).Select(warning => warning.Split(',')[0]).Order(StringComparer.Ordinal));
    }

    [AllowAnonymous]
    [Host("localhost")]
    internal sealed record Open(string Format) : ICommand<string>;
}
