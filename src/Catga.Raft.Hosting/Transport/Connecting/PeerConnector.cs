using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Opens raw streams to other nodes through their HTTP ports.</summary>
/// <remarks>It uses no proxies, redirects, decompression or cookies, because nodes must be reached directly.</remarks>
internal sealed class PeerConnector : IDisposable
{
    private readonly HttpMessageInvoker _client;
    private readonly RaftTransportOptions _options;
    private readonly SharedSecret _secret;
    private readonly PeerCertificates _certificates;
    private readonly FailFastTcpConnector _connector;
    private readonly NodeConnector? _nodes;

    public PeerConnector(
        RaftTransportOptions options, SharedSecret secret, PeerCertificates certificates,
        FailFastTcpConnector connector, NodeConnector? nodes = null)
    {
        _connector = connector;
        _nodes = nodes;
        _options = options;
        _secret = secret;
        _certificates = certificates;
        SocketsHttpHandler handler = new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            AutomaticDecompression = DecompressionMethods.None,
            ActivityHeadersPropagator = null,
            ConnectTimeout = options.ConnectTimeout,

            // An HTTP/2 connection outlives its stream, and may be the reason why that stream stopped responding.
            PooledConnectionLifetime = TimeSpan.Zero,
            InitialHttp2StreamWindowSize = 1024 * 1024,
            MaxResponseHeadersLength = 16,
            ConnectCallback = ConnectAsync,
        };
        certificates.ApplyTo(handler.SslOptions);
        _client = new HttpMessageInvoker(handler);
    }

    public async Task<DialledConnection> ConnectAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(_options.ConnectTimeout + _options.HandshakeTimeout);
        using CancellationTokenSource linked =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await RequestStreamAsync(endpoint, linked.Token).ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is HttpRequestException or IOException or SocketException)
        {
            throw _certificates.Explain(endpoint, broken) is { } refusal
                ? new PeerConnectionException(PeerConnectionFailure.NotAuthenticated, refusal)
                : new PeerConnectionException(PeerConnectionFailure.Unreachable, broken.Message);
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw new PeerConnectionException(
                PeerConnectionFailure.Unreachable, DnsLookups.Explain(late) ?? "it did not respond in time");
        }
    }

    public void Dispose() => _client.Dispose();

    private async Task<DialledConnection> RequestStreamAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        if (_options.Secret is null && endpoint.Scheme != Uri.UriSchemeHttps)
        {
            throw new PeerConnectionException(
                PeerConnectionFailure.NotAuthenticated,
                "its address is not https, and without Cluster:Secret only certificates can identify nodes");
        }

        HttpResponseMessage response = await Http2Fallback
            .SendAsync(endpoint, usesHttp2 => SendAsync(endpoint, usesHttp2, cancellationToken), IsFromNode)
            .ConfigureAwait(false);
        if (IsAccepted(response))
        {
            Stream stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
            return new DialledConnection(response, stream);
        }

        response.Dispose();
        if (_certificates.Explain(response) is { } refusal)
            throw new PeerConnectionException(PeerConnectionFailure.NotAuthenticated, refusal);

        string answer = $"it responded with {(int)response.StatusCode} instead of opening a connection";
        throw response.StatusCode switch
        {
            HttpStatusCode.ServiceUnavailable => new PeerConnectionException(PeerConnectionFailure.Unreachable, answer),
            HttpStatusCode.Forbidden => new PeerConnectionException(
                PeerConnectionFailure.NotAuthenticated,
                $"{answer}. If that node has logged no rejection, a proxy or service mesh has refused the upgrade to "
                + $"{RaftTransportOptions.Protocol}, and must pass this port through as TCP. Otherwise, its log has "
                + "the reason: is Cluster:Secret the same on both nodes?"),
            _ => new PeerConnectionException(
                PeerConnectionFailure.NotAuthenticated,
                $"{answer}: does this address lead to a node of the cluster, without a proxy in between?"),
        };
    }

    // A node rejects a request with 403, with either protocol.
    private static bool IsFromNode(HttpResponseMessage response) => IsAccepted(response)
        || response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.ServiceUnavailable;

    private static bool IsAccepted(HttpResponseMessage response) =>
        response.StatusCode == (response.Version.Major == 2 ? HttpStatusCode.OK : HttpStatusCode.SwitchingProtocols);

    private async Task<HttpResponseMessage> SendAsync(Uri endpoint, bool usesHttp2, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(endpoint, RaftTransportOptions.Path))
        {
            Version = HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (usesHttp2)
        {
            request.UseHttp2();
            request.Method = HttpMethod.Connect;
            request.Headers.Protocol = RaftTransportOptions.Protocol;
        }
        else
        {
            request.Headers.Connection.Add("Upgrade");
            request.Headers.Upgrade.Add(new ProductHeaderValue(RaftTransportOptions.Protocol));
        }

        request.Headers.Add(UpgradeProof.Header, UpgradeProof.Make(_secret));
        return await _client.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Socket socket = _nodes is not null
            ? await _nodes.ConnectAsync(context, cancellationToken).ConfigureAwait(false)
            : await _connector.ConnectAsync(context.DnsEndPoint, cancellationToken).ConfigureAwait(false);
        try
        {
            socket.Tune();
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

/// <summary>A connection that this node has opened and upgraded to a raw stream.</summary>
internal sealed class DialledConnection(HttpResponseMessage response, Stream stream) : IDisposable
{
    public Stream Stream => stream;

    public void Break() => response.Dispose();

    public void Dispose() => response.Dispose();
}

/// <summary>Thrown when no connection between two nodes can be opened.</summary>
internal sealed class PeerConnectionException(PeerConnectionFailure failure, string reason) : Exception(reason)
{
    public PeerConnectionFailure Failure => failure;

    /// <summary>The name and endpoint of the peer, if it has been authenticated.</summary>
    public string? Peer { get; init; }
}

/// <summary>The reason why no connection between two nodes can be opened.</summary>
internal enum PeerConnectionFailure
{
    /// <summary>The peer did not respond, or the connection broke.</summary>
    Unreachable,

    /// <summary>The peer does not use the protocol, or uses another version.</summary>
    ProtocolError,

    /// <summary>One side did not accept the proof of the other.</summary>
    NotAuthenticated,

    /// <summary>Both sides are authenticated, but one of them rejects the other.</summary>
    Refused,

    /// <summary>There is another connection between the same two nodes, and it stays.</summary>
    Duplicate,
}
