using System.Security.Cryptography;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Raft.Hosting.Transport;
using DotNext.Net.Cluster.Consensus.Raft.Http;

namespace Catga.Cluster.DotNext;

/// <summary>Rejects unsigned requests to DotNext's endpoint, before any other middleware runs.</summary>
internal sealed class PeerGuard(
    PeerSignatureService signature, IRaftHttpCluster raft, IOptions<HttpClusterMemberConfiguration> node,
    IHttpMessageHandlerFactory handlers, NetworkGuard networks, AuthenticationFailureTracker failedCallers,
    CampaignGate gate, ILogger<PeerGuard> logger)
    : IStartupFilter
{
    // DotNext listens here when the address of a node has no path.
    private const string DefaultPath = "/cluster-consensus/raft";

    // DotNext acts only on a request with this header. A later middleware, such as UsePathBase, can change any path to
    // that of DotNext, so the path alone does not show where a request ends.
    internal const string MessageTypeHeader = "X-Raft-Message-Type";

    /// <summary>Returns the type of one of DotNext's requests, such as <c>PreVote</c>.</summary>
    public static string? FindMessageType(HttpRequestMessage request) =>
        request.Headers.TryGetValues(MessageTypeHeader, out IEnumerable<string>? types) ? types.First() : null;

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        ThrowUnlessSigned();
        string path = raft.LocalMemberAddress.AbsolutePath;
        PathString guarded = path == "/" ? DefaultPath : path;
        application.Use(following => context =>
            context.Request.Headers.ContainsKey(MessageTypeHeader)
            || context.Request.Path.StartsWithSegments(guarded, StringComparison.OrdinalIgnoreCase)
                ? CheckAsync(context, following)
                : following(context));
        next(application);
    };

    // If the application replaces the handlers of DotNext's client, the other nodes reject its unsigned requests.
    private void ThrowUnlessSigned()
    {
        using HttpMessageHandler outermost = handlers.CreateHandler(node.Value.ClientHandlerName);
        HttpMessageHandler? handler = outermost;
        while (handler is not PeerSigner)
        {
            handler = (handler as DelegatingHandler)?.InnerHandler ?? throw new InvalidOperationException(
                $"The requests of DotNext's HTTP client '{node.Value.ClientHandlerName}' would not be signed. Leave "
                + $"ClientHandlerName as it is ({PeerSigner.ClientName}), and configure that client with AddHttpClient "
                + "instead of a custom IHttpMessageHandlerFactory.");
        }
    }

    private async Task CheckAsync(HttpContext context, RequestDelegate following)
    {
        gate.RecordRequest();
        if (networks.TryReject(context))
            return;

        HttpRequest request = context.Request;
        request.EnableBuffering();
        byte[] bodyHash = await SHA256.HashDataAsync(request.Body, context.RequestAborted).ConfigureAwait(false);
        request.Body.Position = 0;
        PeerRequest asked = new(
            request.Method,
            request.PathBase.Add(request.Path).ToUriComponent(),
            request.Headers.Select(header => (header.Key, header.Value.ToString())),
            bodyHash);
        if (signature.Accepts(asked, request.Headers[PeerSignatureService.Header].ToString()))
        {
            await following(context).ConfigureAwait(false);
            return;
        }

        if (failedCallers.Refuse(context) is { } caller)
            DotNextLog.Refused(logger, caller, PeerSignatureService.Tolerance);
    }
}
