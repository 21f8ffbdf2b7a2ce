using Catga.Cluster.Redirection;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Forwarder;

namespace Catga.Cluster.Yarp;

/// <summary>Proxies the requests under one path to the leader.</summary>
internal sealed class LeaderProxy(
    PathString path,
    IClusterCoordinator coordinator,
    IHttpForwarder forwarder,
    HttpMessageInvoker client,
    ForwarderRequestConfig settings,
    RequestDelegate next,
    CancellationToken stopping)
{
    public async Task InvokeAsync(HttpContext context)
    {
        ClusterStatus status = coordinator.Status;
        if (status.IsSelf || !context.Request.Path.StartsWithSegments(path, StringComparison.OrdinalIgnoreCase))
        {
            await next(context).ConfigureAwait(false);
            return;
        }

        // A request is proxied only once. Otherwise, two nodes that disagree about the leader would create a loop.
        if (status.LeaderEndpoint is not { } leader || context.Request.Headers.ContainsKey(LeaderTransformer.HopHeader))
        {
            await NoLeaderResponse.WriteAsync(context).ConfigureAwait(false);
            return;
        }

        RewindBody(context);

        // The leader does not know when this node stops, so an open WebSocket would block this node's shutdown.
        CancellationToken end = IsWebSocket(context) ? stopping : CancellationToken.None;
        ForwarderError error = await forwarder
            .SendAsync(context, leader, client, settings, LeaderTransformer.Instance, end)
            .ConfigureAwait(false);
        if (error != ForwarderError.None && !context.Response.HasStarted && IsUnreachable(context))
        {
            context.Response.Clear();
            await NoLeaderResponse.WriteAsync(context).ConfigureAwait(false);
        }
    }

    private static bool IsWebSocket(HttpContext context) =>
        context.Request.Headers.ContainsKey(HeaderNames.SecWebSocketVersion);

    private static void RewindBody(HttpContext context)
    {
        if (context.Request.Body.CanSeek)
        {
            context.Request.Body.Position = 0;
        }
        else if (context.Features.Get<IFormFeature>()?.Form is { Count: > 0 } or { Files.Count: > 0 })
        {
            throw new InvalidOperationException(
                "The request cannot be proxied to the leader because its form has already been read. Call "
                + "UseLeaderProxy before the middleware that reads the form, such as UseHttpMethodOverride or "
                + "UseAntiforgery.");
        }
    }

    /// <summary>Whether there was no connection, so that the leader has received nothing.</summary>
    private static bool IsUnreachable(HttpContext context) =>
        context.Features.Get<IForwarderErrorFeature>()?.Exception switch
        {
            HttpRequestException failure => failure.HttpRequestError is HttpRequestError.ConnectionError
                or HttpRequestError.SecureConnectionError or HttpRequestError.NameResolutionError,

            // This is how the HTTP client reports a connect timeout.
            OperationCanceledException late => late.InnerException is TimeoutException,
            _ => false,
        };
}
