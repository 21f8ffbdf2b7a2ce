using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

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
    [InlineData("login", HttpStatusCode.Forbidden)]
    [InlineData("login policy", HttpStatusCode.Forbidden)]
    [InlineData("changes", HttpStatusCode.Forbidden)]
    [InlineData("role", HttpStatusCode.OK)]
    [InlineData("named", HttpStatusCode.OK)]
    [InlineData("default policy", HttpStatusCode.OK)]
    public async Task A_login_alone_opens_the_page_only_through_a_named_policy(string protection, HttpStatusCode expected)
    {
        AuthorizationPolicy staff = new AuthorizationPolicyBuilder().RequireRole("staff").Build();
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Production",
            page => _ = protection switch
            {
                "login policy" => page.RequireAuthorization(policy => policy.RequireAuthenticatedUser()),
                "changes" => page.RequireAuthorizationForChanges("users"),
                "role" => page.RequireAuthorization(staff),
                "named" => page.RequireAuthorization("users"),
                _ => page,
            },
            services => services.AddAuthorization(options =>
            {
                options.AddPolicy("users", policy => policy.RequireAuthenticatedUser());
                options.DefaultPolicy = protection == "default policy" ? staff : options.DefaultPolicy;
            }),
            app =>
            {
                app.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Role, "staff")], "test"))));
                return app.MapGroup("/api").RequireAuthorization();
            });
        using HttpResponseMessage login = await application.Http.GetAsync("/login", TestToken);

        using HttpResponseMessage response = await application.Http.GetAsync("/api/catga/dashboard/lists/outbox?state=failed", TestToken);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public async Task The_stream_ends_when_the_session_expires()
    {
        FakeTimeProvider clock = new(TimeProvider.System.GetUtcNow());
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Development",
            configure: services => services.AddSingleton<TimeProvider>(clock),
            mapParent: app =>
            {
                app.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity("test")), new() { ExpiresUtc = clock.GetUtcNow().AddSeconds(20) }));
                return app;
            });
        using HttpResponseMessage login = await application.Http.GetAsync("/login", TestToken);
        DateTimeOffset start = clock.GetUtcNow();
        using StreamReader stream = new(await application.Http.GetStreamAsync("/catga/dashboard/events", TestToken));

        string? last = null;
        while (await stream.ReadLineAsync(TestToken) is { } line)
        {
            last = line.StartsWith("event", StringComparison.Ordinal) ? line : last;
            if (line.StartsWith("data: {", StringComparison.Ordinal))
                clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal("event: renew", last);
        Assert.InRange((clock.GetUtcNow() - start).TotalSeconds, 19, 21);
    }
}
