using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ExportContext = Catga.Service.Tests.OneCall.BackgroundEndpointTests.ExportContext;

namespace Catga.Service.Tests.OneCall;

/// <summary>Checks who can read a result. A login is a list of claims, and every request has the path base /shop.</summary>
public sealed class BackgroundEndpointAuthorizationTests(TestDatabaseFixture databases)
{
    private const string North = "sub=1 tenant=north role=clerk";
    private const string South = "sub=1 tenant=south role=clerk";

    // Preview 6 returns this location to user 1 for the key "one", in every tenant.
    private const string Released = "/shop/reports/1053827d-6bc3-47f2-aba6-67567fc5ad1e";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(South)]
    [InlineData("sub=1 role=clerk")]
    public async Task Tenants_with_the_same_user_ID_and_key_have_separate_runs(string other)
    {
        await using TestService web = await Create<Report>().StartAsync();

        await AssertSeparateAsync(web, North, other);
    }

    [Fact]
    public async Task Another_tenant_cannot_read_a_run_without_a_key()
    {
        await using TestService web = await Create<Report>().StartAsync();

        string location = await PostAsync(web, North, key: null);

        Assert.Equal(HttpStatusCode.OK, await GetAsync(web, North, location));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(web, South, location));
    }

    [Fact]
    public async Task Tenants_that_send_the_same_key_at_once_get_one_run_each()
    {
        await using TestService web = await Create<Report>().StartAsync();
        string[] logins = [.. Enumerable.Range(0, 12).Select(index => $"sub=1 tenant={index % 4} role=clerk")];

        string[] locations = await Task.WhenAll(logins.Select(login => PostAsync(web, login)));

        Assert.Equal((4, 4), (locations.Distinct().Count(), logins.Zip(locations).Distinct().Count()));
        foreach ((string login, string location) in logins.Zip(locations))
            Assert.Equal(HttpStatusCode.OK, await GetAsync(web, login, location));
    }

    [Fact]
    public async Task A_retry_finds_its_run_after_the_run_of_the_other_tenant_has_expired()
    {
        await using TestService web = await Create<Report>().StartAsync();
        await WaitAsync(web, North, await PostAsync(web, North));
        string location = await PostAsync(web, South);

        int removed = await web.InScopeAsync(services => services.Get<ExportContext>().Database
            .ExecuteSqlRawAsync("DELETE FROM CatgaWork WHERE Caller = 'north'", TestToken));

        Assert.Equal((1, location), (removed, await PostAsync(web, South)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_key_has_the_same_run_ID_as_in_the_previous_release(bool hasTenants)
    {
        await using TestService web = await Create<Report>(hasTenants).StartAsync();

        Assert.Equal(Released, await PostAsync(web, North));
        Assert.Equal(HttpStatusCode.OK, await GetAsync(web, North, Released));
    }

    [Fact]
    [Trait("Kind", "Elections")]
    public async Task A_follower_separates_tenants_and_checks_the_role()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(2);
        TestService[] nodes = [.. ports.Select(port => CreateNode(port, ports))];
        await using TestService first = nodes[0], second = nodes[1];
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        await Task.WhenAll(nodes.Select(async node => await node.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken)));
        TestService follower = nodes.First(node => !node.Services.Get<IClusterCoordinator>().IsLeader);

        await AssertSeparateAsync(follower, North, South);

        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(follower, "sub=1 tenant=north", Released));
    }

    [Fact]
    public Task The_status_requires_the_role_of_the_request() => AssertRequiredAsync<Report>("role=clerk");

    [Fact]
    public Task The_status_requires_the_role_of_the_handler() => AssertRequiredAsync<PlainReport>("role=reader");

    [Fact]
    public Task The_status_requires_a_claim_that_the_command_binds() => AssertRequiredAsync<ClaimReport>("office=7");

    [Fact]
    public Task The_status_endpoint_has_the_metadata_that_a_middleware_checks() => AssertRequiredAsync<PaidReport>("plan=paid");

    [Fact]
    public Task A_policy_for_the_request_gets_the_stored_command() => AssertRequiredAsync<FormatReport>("format=csv");

    [Fact]
    public async Task The_rate_limit_and_content_type_of_the_command_do_not_apply_to_status_polling()
    {
        await using TestService web = await Create<LimitedReport>().StartAsync();

        string location = await PostAsync(web, North);

        Assert.Equal(HttpStatusCode.OK, await GetAsync(web, North, location));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await SendAsync(web, North, Post(key: null))).Status);
    }

    private async Task AssertRequiredAsync<TCommand>(string claim)
        where TCommand : ICommand<string>
    {
        const string User = "sub=1 tenant=north";
        await using TestService web = await Create<TCommand>().StartAsync();
        string location = await PostAsync(web, $"{User} {claim}");

        await WaitAsync(web, $"{User} {claim}", location);

        Assert.Equal(HttpStatusCode.Forbidden, (await SendAsync(web, User, Post("one"))).Status);
        foreach (string address in (string[])[location, location + "/", location.Replace("/shop", "/SHOP", StringComparison.Ordinal)])
            Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(web, User, address));
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(web, login: "", location));
    }

    private static async Task AssertSeparateAsync(TestService web, string one, string other)
    {
        string first = await PostAsync(web, one);
        string second = await PostAsync(web, other);

        Assert.NotEqual(await WaitAsync(web, one, first), await WaitAsync(web, other, second));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(web, other, first));
        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(web, one, second));
        Assert.Equal((first, second), (await PostAsync(web, one), await PostAsync(web, other)));
    }

    private static HttpRequestMessage Post(string? key)
    {
        HttpRequestMessage request = new(HttpMethod.Post, "/shop/reports") { Content = JsonContent.Create(new { format = "csv" }) };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        return request;
    }

    private static async Task<string> PostAsync(TestService web, string login, string? key = "one")
    {
        Answer answer = await SendAsync(web, login, Post(key));
        Assert.Equal(HttpStatusCode.Accepted, answer.Status);
        return answer.Location!;
    }

    private static async Task<HttpStatusCode> GetAsync(TestService web, string login, string location) =>
        (await SendAsync(web, login, new(HttpMethod.Get, location))).Status;

    private static Task<string> WaitAsync(TestService web, string login, string location) => Poll.UntilAsync("the result", async () =>
    {
        Answer answer = await SendAsync(web, login, new(HttpMethod.Get, location));
        Assert.Equal(HttpStatusCode.OK, answer.Status);
        return answer.Body.Contains("succeeded", StringComparison.Ordinal) ? answer.Body : null;
    });

    private static async Task<Answer> SendAsync(TestService web, string login, HttpRequestMessage request)
    {
        using (request)
        {
            request.Headers.Add("X-Login", login);
            using HttpResponseMessage response = await web.Http.SendAsync(request, TestToken);
            return new(response.StatusCode, response.Headers.Location?.OriginalString, await response.Content.ReadAsStringAsync(TestToken));
        }
    }

    private TestService Create<TCommand>(bool hasTenants = true)
        where TCommand : ICommand<string> => new()
        {
            Register = services => Add<TCommand>(services, hasTenants)
                .AddDbContext<ExportContext>(databases.Create(isPostgres: false)).WithDatabase<ExportContext>(),
            Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestToken),
            Map = Map<TCommand>,
        };

    private TestService CreateNode(int port, IReadOnlyList<int> ports)
    {
        string address = $"http://localhost:{port}";
        TestService node = new(
        [
            $"urls={address}", $"Cluster:LocalNodeEndpoint={address}", "Cluster:Forwarding:Timeout=00:01:30",
            $"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}",
            .. ports.Select((member, place) => $"Cluster:Members:{place}=http://localhost:{member}"),
        ])
        {
            Register = static services => Add<Report>(services, hasTenants: true).WithReplicatedStore(),
            Map = Map<Report>,
        };
        node.Http.BaseAddress = new(address);
        return node;
    }

    private static IServiceCollection Add<TCommand>(IServiceCollection services, bool hasTenants)
        where TCommand : ICommand<string>
    {
        services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, Logins>("header", configureOptions: null);
        services.AddAuthorizationBuilder().AddPolicy("format", static policy => policy.RequireAssertion(
            static check => check.Resource is FormatReport report && check.User.HasClaim("format", report.Format)));
        services.AddRateLimiter(static limits => limits.AddFixedWindowLimiter(
            "once", static limit => (limit.PermitLimit, limit.Window) = (1, TimeSpan.FromDays(1))));
        if (hasTenants)
            services.AddHttpContextAccessor().AddSingleton<IInboxCaller, Tenant>();
        if (typeof(TCommand) == typeof(PlainReport))
            return services.AddRequestHandler<PlainReport, string, ProtectedHandler>();

        services.AddRequestHandler<TCommand, string, ReportHandler<TCommand>>();
        return typeof(TCommand) == typeof(FormatReport)
            ? services.AddPipelineBehavior<TCommand, string, Reports.OwnBehavior<TCommand>>()
            : services;
    }

    private static void Map<TCommand>(WebApplication app)
        where TCommand : notnull
    {
        app.UsePathBase("/shop").UseRouting().UseAuthentication().UseAuthorization().UseRateLimiter();
        app.Use(static (context, next) =>
            context.GetEndpoint()?.Metadata.GetMetadata<PaidAttribute>() is null || context.User.HasClaim("plan", "paid") ? next(context)
            : context.User.Identity?.IsAuthenticated == true ? context.ForbidAsync()
            : context.ChallengeAsync());
        app.MapBackground<TCommand>("/reports").WithMetadata(typeof(TCommand) == typeof(PaidReport) ? [new PaidAttribute()] : []);
    }

    [Authorize(Roles = "clerk")]
    internal sealed record Report(string Format) : ICommand<string>;

    internal sealed record PlainReport(string Format) : ICommand<string>;

    internal sealed record ClaimReport(string Format, [FromUserClaim("office")] int Office) : ICommand<string>;

    internal sealed record PaidReport(string Format) : ICommand<string>;

    [Authorize(Policy = "format")]
    internal sealed record FormatReport(string Format) : ICommand<string>;

    [EnableRateLimiting("once")]
    [Consumes("application/json")]
    internal sealed record LimitedReport(string Format) : ICommand<string>;

    [AttributeUsage(AttributeTargets.Class)]
    internal sealed class PaidAttribute : Attribute;

    [Background(KeepsResult = true)]
    internal sealed class ReportHandler<TCommand> : IRequestHandler<TCommand, string>
        where TCommand : ICommand<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TCommand request, CancellationToken cancellationToken) => new($"{Guid.NewGuid()}");
    }

    [Background(KeepsResult = true)]
    [Authorize(Roles = "reader")]
    internal sealed class ProtectedHandler : IRequestHandler<PlainReport, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(PlainReport request, CancellationToken cancellationToken) => new("done");
    }

    private sealed record Answer(HttpStatusCode Status, string? Location, string Body);

    private sealed class Tenant(IHttpContextAccessor http) : IInboxCaller
    {
        public string? Name => http.HttpContext?.User.FindFirstValue("tenant");
    }

    private sealed class Logins(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            Claim[] claims =
            [
                .. Request.Headers["X-Login"].ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(claim => claim.Split('=')).Select(parts => new Claim(parts[0], parts[1])),
            ];
            return Task.FromResult(claims.Length == 0
                ? AuthenticateResult.NoResult()
                : AuthenticateResult.Success(new(new(new ClaimsIdentity(claims, Scheme.Name, "sub", "role")), Scheme.Name)));
        }
    }
}
