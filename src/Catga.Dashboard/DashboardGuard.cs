using Catga.Cluster;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;

namespace Catga.Dashboard;

/// <summary>Rejects requests that the application has not authorized, and cross-site requests.</summary>
internal sealed class DashboardGuard(
    IHostEnvironment environment, ILogger<DashboardGuard> logger, IClusterCoordinator? coordinator = null)
{
    private const string ClosedMessage = "Access to this page is denied. See the application log for how to allow it.";
    private const string ForgeryMessage =
        "The request was rejected because it came from another website. If it came from this "
        + "page behind a proxy, configure the proxy to forward the Host header, including the port.";

    private int _refusals;

    public void Protect(EndpointBuilder endpoint)
    {
        RequestDelegate next = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = async context =>
        {
            if (!environment.IsDevelopment() && !await IsRestrictedAsync(context).ConfigureAwait(false))
            {
                if (Interlocked.Increment(ref _refusals) == 1)
                    DashboardLog.IsClosed(logger, environment.EnvironmentName);
                await RefuseAsync(context, ClosedMessage).ConfigureAwait(false);
                return;
            }

            await (IsForged(context.Request) ? RefuseAsync(context, ForgeryMessage) : next(context))
                .ConfigureAwait(false);
        };
    }

    /// <summary>Whether the endpoint has a named policy, or one that needs more than a login.</summary>
    /// <remarks>A login and <c>AllowAnonymous</c> can be meant for a whole group, so neither grants access.</remarks>
    private static async Task<bool> IsRestrictedAsync(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata is not { } metadata || metadata.GetMetadata<IAllowAnonymous>() is not null)
            return false;

        IReadOnlyList<IAuthorizeData> attributes = metadata.GetOrderedMetadata<IAuthorizeData>();
        IReadOnlyList<AuthorizationPolicy> policies = metadata.GetOrderedMetadata<AuthorizationPolicy>();
        if (attributes.Count + policies.Count == 0)
            return false;
        if (attributes.Any(each => !string.IsNullOrWhiteSpace(each.Policy))
            || metadata.GetMetadata<IAuthorizationRequirementData>() is not null)
        {
            return true;
        }

        AuthorizationPolicy? policy = await AuthorizationPolicy.CombineAsync(
            context.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>(), attributes, policies)
            .ConfigureAwait(false);
        return policy?.Requirements.Any(each => each is not DenyAnonymousAuthorizationRequirement) == true;
    }

    // Browsers report the origin of a request, and scripts cannot change these headers. Other clients send neither.
    private bool IsForged(HttpRequest request)
    {
        if (WriteAuthorizationPolicy.IsReading(request.Method))
            return false;

        string? origin = request.Headers.Origin;
        string? site = request.Headers["Sec-Fetch-Site"];
        bool isOwn = site is null
            ? origin is null || origin.EndsWith($"://{request.Host}", StringComparison.OrdinalIgnoreCase)
            : site is "same-origin" or "none";
        return !isOwn && !NodeAddress.ListAll(coordinator).Contains(origin, StringComparer.Ordinal);
    }

    private static Task RefuseAsync(HttpContext context, string reason)
    {
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return context.Response.WriteAsync(reason, context.RequestAborted);
    }
}
