using System.Net;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Encodings.Web;
using Catga.Raft.Hosting;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Engines.Tests.Hosts;

/// <summary>The ways in which applications set up their hosts.</summary>
[Flags]
public enum HostFeatures
{
    None = 0,
    HostFiltering = 1,
    Http2Only = 2,
    Tls = 4,
    PathBase = 8,
    ForwardedHeaders = 16,
    FallbackPolicy = 32,
    Compression = 64,
    SizeLimits = 128,
    IPv6 = 256,
    SlowStart = 512,

    /// <summary>All features that change neither the protocol nor startup.</summary>
    BehindProxy = HostFiltering | PathBase | ForwardedHeaders | FallbackPolicy | Compression | SizeLimits,
}

/// <summary>Sets up a host, and the clients that fit it.</summary>
internal sealed class ShopHostConfigurator(HostFeatures features = HostFeatures.None)
{
    // This name is only in settings and headers. Nothing connects to it.
    private const string PublicName = "shop.example.com";

    private static readonly X509Certificate2 Certificate = Issue();

    public string Address =>
        $"{(Has(HostFeatures.Tls) ? "https" : "http")}://{(Has(HostFeatures.IPv6) ? "[::1]" : "127.0.0.1")}";

    public string User => Has(HostFeatures.FallbackPolicy) ? "ada" : "nobody";

    public bool Has(HostFeatures feature) => features.HasFlag(feature);

    public void Configure(WebApplicationBuilder builder)
    {
        if (Has(HostFeatures.HostFiltering))
            builder.Configuration["AllowedHosts"] = PublicName;
        if (Has(HostFeatures.Http2Only))
            builder.Configuration["Kestrel:EndpointDefaults:Protocols"] = "Http2";
        if (Has(HostFeatures.ForwardedHeaders))
            builder.Configuration["ForwardedHeaders_Enabled"] = "true";
        if (Has(HostFeatures.Compression))
            builder.Services.AddResponseCompression(options => options.EnableForHttps = true).AddRequestDecompression();
        if (Has(HostFeatures.SizeLimits))
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.Limits.MaxRequestBodySize = 4096);
        if (Has(HostFeatures.Tls))
            UseTls(builder);
        if (Has(HostFeatures.FallbackPolicy))
        {
            builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, UserOfHeader>("header", null);
            builder.Services.AddAuthorizationBuilder()
                .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
        }
    }

    public void Use(WebApplication application)
    {
        if (Has(HostFeatures.PathBase))
            application.UsePathBase("/shop");
        if (Has(HostFeatures.Compression))
            application.UseResponseCompression().UseRequestDecompression();
        application.UseRouting();
        if (Has(HostFeatures.FallbackPolicy))
            application.UseAuthentication().UseAuthorization();
    }

    public HttpClient CreateClient(string endpoint)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, AutomaticDecompression = DecompressionMethods.All };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => IsOurs(shown);
        return new HttpClient(handler)
        {
            BaseAddress = new Uri(endpoint + (Has(HostFeatures.PathBase) ? "/shop/" : "/")),
            DefaultRequestVersion = Has(HostFeatures.Http2Only) ? HttpVersion.Version20 : HttpVersion.Version11,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            DefaultRequestHeaders =
            {
                { "Host", PublicName },
                { "X-Forwarded-For", "127.0.0.2" },
                { "X-Forwarded-Proto", "https" },
                { UserOfHeader.Name, "ada" },
            },
        };
    }

    private static void UseTls(WebApplicationBuilder builder)
    {
        builder.WebHost.ConfigureKestrel(
            kestrel => kestrel.ConfigureHttpsDefaults(https => https.ServerCertificate = Certificate));
        builder.Services.Configure<RaftHostOptions>(
            options => options.Tls.ValidateServer = (_, shown, _, _) => IsOurs(shown));
    }

    private static bool IsOurs(X509Certificate? shown) => shown?.GetCertHashString() == Certificate.Thumbprint;

    private static X509Certificate2 Issue()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 issued = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddDays(90));
        return X509CertificateLoader.LoadPkcs12(issued.Export(X509ContentType.Pfx), password: null);
    }
}

/// <summary>Takes the name of the user from a header.</summary>
internal sealed class UserOfHeader(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public const string Name = "X-User";

    protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(
        Request.Headers[Name] is [{ } user]
            ? AuthenticateResult.Success(new(new(new ClaimsIdentity([new(ClaimTypes.Name, user)], "header")), "header"))
            : AuthenticateResult.NoResult());
}
