using System.Diagnostics;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Catga.Inbox;
using Catga.Messaging;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>The signed-in user whose HTTP request causes a command, or the service that sends a message.</summary>
internal sealed record TestCallerIdentity
{
    internal const string Customer = "customer";

    internal string Name { get; init; } = "ann";

    internal string Role { get; init; } = Customer;

    /// <summary>The tenant in the request's header.</summary>
    internal string? TenantHeader { get; init; }

    /// <summary>The tenant in the user's claims, which only the context hook propagates.</summary>
    internal string? TenantClaim { get; init; }

    /// <summary>The name that <see cref="IInboxCaller"/> returns.</summary>
    internal string? Caller { get; init; }

    internal ActivityTraceId? Trace { get; init; }

    internal string? TraceParent => Trace is null ? null : $"00-{Trace}-00f067aa0ba902b7-01";

    internal HttpRequestMessage CreateRequest(HttpMethod method, string path)
    {
        HttpRequestMessage request = new(method, path);
        (string Name, string? Value)[] headers =
        [
            ("test-user", Name), ("test-role", Role), ("test-tenant", TenantClaim), ("test-caller", Caller),
            (Tenant.Header, TenantHeader), ("traceparent", TraceParent),
        ];
        foreach ((string name, string? value) in headers.Where(header => header.Value is not null))
            request.Headers.Add(name, value);
        return request;
    }
}

internal sealed class VisitorLogin(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
{
    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        (string Type, string? Value)[] claims =
        [
            (ClaimTypes.NameIdentifier, Request.Headers["test-user"]), (ClaimTypes.Name, Request.Headers["test-user"]),
            (ClaimTypes.Role, Request.Headers["test-role"]),
            ("tenant", Request.Headers["test-tenant"]), ("caller", Request.Headers["test-caller"]),
        ];
        ClaimsIdentity identity = new(
            claims.Where(claim => claim.Value is not null).Select(claim => new Claim(claim.Type, claim.Value!)), Scheme.Name);
        return Task.FromResult(
            identity.Name is null ? AuthenticateResult.NoResult() : AuthenticateResult.Success(new(new(identity), Scheme.Name)));
    }
}

internal sealed class VisitorCaller(IHttpContextAccessor http) : IInboxCaller
{
    public string? Name => http.HttpContext?.User.FindFirstValue("caller");
}

internal sealed class Tenant
{
    internal const string Header = "x-tenant-id";

    internal string? Name { get; set; }
}

internal sealed class TenantHook(Tenant tenant) : IContextHook
{
    public void Write(IDictionary<string, string> headers)
    {
        if (tenant.Name is not null)
            headers[Tenant.Header] = tenant.Name;
    }

    public void Restore(IReadOnlyDictionary<string, string> headers) => tenant.Name = headers.GetValueOrDefault(Tenant.Header);
}
