using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that the attributes of a request and of its handler apply to the endpoint.</summary>
public sealed class EndpointAttributeTests(EndpointAttributeTests.Endpoints endpoints) : IClassFixture<EndpointAttributeTests.Endpoints>
{
    [Theory]
    [InlineData("/request")]
    [InlineData("/inherited")]
    [InlineData("/class")]
    [InlineData("/method")]
    [InlineData("/replaced")]
    [InlineData("/theirs")]
    public async Task Only_a_user_with_the_role_is_let_in(string path)
    {
        Answer anonymous = await endpoints.Server.SendAsync("GET", path);
        Answer guest = await endpoints.Server.SendAsync("GET", path, json: null, ("Role", "guest"));
        Answer admin = await endpoints.Server.SendAsync("GET", path, json: null, ("Role", "admin"));

        Assert.Equal([401, 403, 200], [(int)anonymous.Status, (int)guest.Status, (int)admin.Status]);
    }

    [Theory]
    [InlineData("/other")]
    [InlineData("/open")]
    [InlineData("/closed/theirs")]
    public async Task A_request_without_the_attribute_or_with_AllowAnonymous_is_open(string path) =>
        Assert.Equal(HttpStatusCode.OK, (await endpoints.Server.SendAsync("GET", path)).Status);

    [Fact]
    public async Task AllowAnonymous_on_a_request_does_not_open_a_protected_group() =>
        Assert.Equal(HttpStatusCode.Unauthorized, (await endpoints.Server.SendAsync("GET", "/closed/open")).Status);

    [Theory]
    [InlineData("/small")]
    [InlineData("/theirs")]
    public async Task Other_attributes_of_AspNetCore_apply_too(string path)
    {
        Answer answer = await endpoints.Server.SendAsync("POST", path, """{"text":"more than ten bytes"}""");

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.Status);
    }

    [Authorize(Roles = "admin")]
    public sealed record ByRequest : IQuery<int>;

    [Authorize(Roles = "admin")]
    public abstract record Guarded;

    public sealed record ByBase : Guarded, IQuery<int>;

    public sealed record ByClass : IQuery<int>;

    public sealed record ByMethod : IQuery<int>;

    public sealed record ByReplacement : IQuery<int>;

    public sealed record Other : IQuery<int>;

    [AllowAnonymous]
    public sealed record Open : IQuery<int>;

    [RequestSizeLimit(10)]
    public sealed record Small(string Text) : ICommand<int>;

    [Authorize(Roles = "admin")]
    internal sealed class GuardedHandler : IRequestHandler<ByClass, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(ByClass request, CancellationToken cancellationToken) => new(1);
    }

    [Authorize(Roles = "admin"), NotRegistered]
    internal sealed class Replacement : IRequestHandler<ByReplacement, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(ByReplacement request, CancellationToken cancellationToken) =>
            new(1);
    }

    internal sealed class OpenHandler :
        IRequestHandler<ByRequest, int>, IRequestHandler<ByBase, int>, IRequestHandler<ByMethod, int>,
        IRequestHandler<ByReplacement, int>, IRequestHandler<Other, int>, IRequestHandler<Open, int>,
        IRequestHandler<Small, int>
    {
        [Authorize(Roles = "admin")]
        public ValueTask<CatgaResult<int>> HandleAsync(ByMethod request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(ByRequest request, CancellationToken cancellationToken) =>
            new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(ByReplacement request, CancellationToken cancellationToken) =>
            new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(ByBase request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Other request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Open request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Small request, CancellationToken cancellationToken) => new(1);
    }

    internal sealed class RoleInHeader(
        IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(
            Request.Headers["Role"] is [{ } role]
                ? AuthenticateResult.Success(
                    new(new(new ClaimsIdentity([new Claim(ClaimTypes.Role, role)], Scheme.Name)), Scheme.Name))
                : AuthenticateResult.NoResult());
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(
            app =>
            {
                app.MapGet<ByRequest>("/request");
                app.MapGet<ByBase>("/inherited");
                app.MapGet<ByClass>("/class");
                app.MapGet<ByMethod>("/method");
                app.MapGet<ByReplacement>("/replaced");
                app.MapGet<Other>("/other");
                app.MapGet<Open>("/open");
                app.MapPost<Small>("/small");
                app.MapGroup("/closed").RequireAuthorization().MapGet<Open>("/open");
                app.MapGroup("/closed").RequireAuthorization().MapGet("/theirs", [AllowAnonymous] () => 1);
                app.MapGet("/theirs", [Authorize(Roles = "admin")] () => 1);
                app.MapPost("/theirs", [RequestSizeLimit(10)] (Small small) => small);
            },
            services => services
                .AddSingleton<IRequestHandler<ByReplacement, int>, Replacement>()
                .AddAuthorization()
                .AddAuthentication()
                .AddScheme<AuthenticationSchemeOptions, RoleInHeader>("header", configureOptions: null));

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
