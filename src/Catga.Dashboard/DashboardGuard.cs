using Catga.Cluster;
using Microsoft.AspNetCore.Authorization;

namespace Catga.Dashboard;

/// <summary>Rejects requests that the application has not authorized, and cross-site requests.</summary>
internal sealed class DashboardGuard(
    IHostEnvironment environment, ILogger<DashboardGuard> logger, IClusterCoordinator? coordinator = null)
{
    private const string ForgeryMessage =
        "The request was rejected because it came from another website. If it came from this "
        + "page behind a proxy, configure the proxy to forward the Host header, including the port.";

    private int _refusals;

    public void Protect(EndpointBuilder endpoint)
    {
        RequestDelegate next = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = context =>
        {
            if (!IsOpen(context))
            {
                if (Interlocked.Increment(ref _refusals) == 1)
                    DashboardLog.IsClosed(logger, environment.EnvironmentName);
                return RefuseAsync(context, "Access to this page is denied. See the application log for how to allow "
                    + "it.");
            }

            return IsForged(context.Request)
                ? RefuseAsync(context, ForgeryMessage)
                : next(context);
        };
    }

    // AllowAnonymous overrides a policy. It may be meant for a whole endpoint group, so it grants no access.
    public static bool HasPolicy(EndpointMetadataCollection metadata) =>
        metadata.GetMetadata<IAllowAnonymous>() is null
        && metadata.Any(each => each is IAuthorizeData or AuthorizationPolicy);

    private bool IsOpen(HttpContext context) =>
        environment.IsDevelopment() || (context.GetEndpoint() is { } endpoint && HasPolicy(endpoint.Metadata));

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
