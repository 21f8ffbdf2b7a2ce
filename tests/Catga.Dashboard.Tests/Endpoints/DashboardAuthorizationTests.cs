using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Catga.Dashboard.Tests.Endpoints;

[Collection(DashboardTestApplication.Collection)]
public sealed class DashboardAuthorizationTests
{
    private static readonly string[] Paths =
        ["/catga", "/catga/dashboard/dashboard.js", "/catga/dashboard/events", "/catga/dashboard/lists/outbox"];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Outside_Development_everybody_is_refused_and_the_log_says_how_to_open_the_page()
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync("Production");

        foreach (string path in Paths)
        {
            using HttpResponseMessage response = await application.Http.GetAsync(path, TestToken);
            Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        }

        Assert.Single(application.Log.Lines, line => line.Contains(".RequireAuthorization(\"your policy\")"));
    }

    [Fact]
    public async Task An_endpoint_group_that_allows_everybody_does_not_grant_access_to_the_page()
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Production", page => page.RequireAuthorization().AllowAnonymous());

        using HttpResponseMessage response = await application.Http.GetAsync("/catga", TestToken);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    [Fact]
    public async Task A_policy_decides_who_can_open_the_page()
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Production", page => page.RequireAuthorization(policy => policy.RequireAssertion(context =>
                context.Resource is HttpContext http && http.Request.Headers.ContainsKey(DashboardTestApplication.Operator))));

        using HttpResponseMessage stranger = await application.Http.GetAsync("/catga", TestToken);
        application.Http.DefaultRequestHeaders.Add(DashboardTestApplication.Operator, "yes");
        using HttpResponseMessage known = await application.Http.GetAsync("/catga", TestToken);

        Assert.Equal((HttpStatusCode.Redirect, HttpStatusCode.OK), (stranger.StatusCode, known.StatusCode));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Startup_warns_if_any_logged_in_user_can_make_changes(bool needsRole, int warnings)
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Production",
            needsRole ? page => page.RequireAuthorization(policy => policy.RequireRole("operator")) : null,
            mapParent: app => app.MapGroup("/api").RequireAuthorization());

        Assert.Equal(warnings, application.Log.Lines.Count(line => line.Contains("Warning: CATGA5002: Any logged-in user")));
    }

    [Fact]
    public async Task Startup_warns_about_a_policy_that_does_not_exist()
    {
        await using DashboardTestApplication application =
            await DashboardTestApplication.StartAsync("Production", page => page.RequireAuthorization("misspelled"));

        Assert.Single(application.Log.Lines, line => line.Contains("Warning: CATGA5003: Catga cannot read the dashboard's authorization policy"));
    }
}
