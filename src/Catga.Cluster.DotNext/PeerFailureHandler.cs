using System.Net;

namespace Catga.Cluster.DotNext;

/// <summary>The outermost handler of DotNext's client. It finds the cause of a failed request.</summary>
internal sealed class PeerFailureHandler(PeerFailures failures) : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri node = request.RequestUri!;
        string? type = PeerGuard.FindMessageType(request);

        // The application's own messages can fail for reasons that say nothing about elections.
        if (type is "CustomMessage")
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);

        try
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            failures.Record(node.Authority, response.IsSuccessStatusCode ? null : Explain(node, response.StatusCode));
            return response;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            failures.Record(node.Authority, Explain(node, failure));
            throw;
        }
        catch (Exception failure) when (type is "PreVote" or "RequestVote")
        {
            // After any other exception in an election, DotNext never takes part in one again.
            failures.Record(node.Authority, $"A handler of its HTTP client throws {failure.GetType().Name}.");
            throw new HttpRequestException(failure.Message, failure);
        }
    }

    private string? Explain(Uri node, HttpStatusCode status) => DescribeProxy(node) ?? (int)status switch
    {
        401 or 403 =>
            $"The response has status {(int)status}. Check Cluster:Secret, Cluster:AllowedNetworks and the clocks.",
        >= 400 and < 500 => $"The response has status {(int)status}. Check that the path {node.AbsolutePath} reaches "
            + "DotNext before your own middleware.",
        _ => null,
    };

    private string? Explain(Uri node, Exception failure) =>
        failure is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? $"The TLS handshake fails: {failure.GetBaseException().Message.TrimEnd('.')}. To trust a private "
                + "certificate, set RaftHostOptions.Tls."
            : DescribeProxy(node);

    private string? DescribeProxy(Uri node)
    {
        HttpMessageHandler? primary = InnerHandler;
        while (primary is DelegatingHandler outer)
            primary = outer.InnerHandler;

        // The authority has no password, which the address of a proxy can contain.
        return primary is SocketsHttpHandler { UseProxy: true } sockets
            && (sockets.Proxy ?? HttpClient.DefaultProxy) is var proxy
            && !proxy.IsBypassed(node) && proxy.GetProxy(node) is { } address && address != node
                ? $"They are sent through the proxy {address.Authority}. If HTTP_PROXY or HTTPS_PROXY sets it, add the "
                    + "nodes to NO_PROXY."
                : null;
    }
}
