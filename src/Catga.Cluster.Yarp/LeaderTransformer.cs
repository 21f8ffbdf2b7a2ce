using Catga.Cluster.Forwarding.Receiving;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Yarp.ReverseProxy.Forwarder;

namespace Catga.Cluster.Yarp;

/// <summary>Adds the usual proxy headers to a request for the leader, and copies its response.</summary>
internal sealed class LeaderTransformer : HttpTransformer
{
    /// <summary>The header that identifies a request that another node has proxied.</summary>
    public const string HopHeader = "Catga-Proxied";

    public static LeaderTransformer Instance { get; } = new();

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext,
        HttpRequestMessage proxyRequest,
        string destinationPrefix,
        CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken)
            .ConfigureAwait(false);
        HttpRequest request = httpContext.Request;
        bool hasPrefix = HasForwardedPrefix(httpContext);
        proxyRequest.RequestUri = RequestUtilities.MakeDestinationAddress(
            destinationPrefix, hasPrefix ? request.Path : request.PathBase.Add(request.Path), request.QueryString);

        // The certificate of the leader is for its own host name, and not for the name that the client uses.
        proxyRequest.Headers.Host = null;
        Set("X-Forwarded-For", httpContext.Connection.RemoteIpAddress?.ToString());
        Set("X-Forwarded-Host", request.Host.ToUriComponent());
        Set("X-Forwarded-Proto", request.Scheme);
        Set(HopHeader, "1");
        if (hasPrefix)
            Set("X-Forwarded-Prefix", request.PathBase.ToUriComponent());

        // The leader sees only this node's connection, and only the leader knows which endpoint the path leads to.
        NetworkGuard? guard = httpContext.RequestServices.GetService<NetworkGuard>();
        Set(NetworkGuard.RestrictionHeader, guard?.FindRestriction(httpContext));

        void Set(string name, string? value)
        {
            proxyRequest.Headers.Remove(name);
            if (!string.IsNullOrEmpty(value))
                proxyRequest.Headers.TryAddWithoutValidation(name, value);
        }
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        IHeaderDictionary headers = httpContext.Response.Headers;
        string[] ofThisNode = [.. headers.Keys];
        bool hasBody =
            await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken).ConfigureAwait(false);

        // The middleware before the proxy has run on both nodes, so remove duplicate header values.
        foreach (string name in ofThisNode)
            headers[name] = new StringValues([.. headers[name].Distinct(StringComparer.Ordinal)]);
        return hasBody;
    }

    /// <summary>Whether a proxy before this node has removed the path base from the address.</summary>
    private static bool HasForwardedPrefix(HttpContext context) =>
        context.Request.PathBase.HasValue
        && context.Features.Get<IHttpRequestFeature>()?.RawTarget is ['/', ..] target
        && PathString.FromUriComponent(target.Split('?')[0]) == context.Request.Path;
}
