using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace SignalRServer.Identity;

/// <summary>Trusts the header <c>X-Demo-Login: tenant/name</c>. Replace it with real authentication.</summary>
internal sealed class DemoLoginHandler(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (Request.Headers["X-Demo-Login"].ToString().Split('/') is not [var tenant, var name])
            return Task.FromResult(AuthenticateResult.NoResult());

        ClaimsIdentity identity = new([new(ClaimTypes.Name, name), new(Tenants.ClaimType, tenant)], Scheme.Name);
        return Task.FromResult(AuthenticateResult.Success(new(new(identity), Scheme.Name)));
    }
}
