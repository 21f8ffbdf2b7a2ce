using System.Net;
using System.Text.Json;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends signed requests to one node, and explains why they fail.</summary>
internal sealed class NodeConnection(
    string endpoint, HttpClient http, RequestSigner signer, CertificateRejectionLogger? refused)
{
    private readonly Uri _address = new(endpoint + CommandEndpoint.Path);
    private volatile KnownPeer? _peer;

    public string Endpoint => endpoint;

    /// <summary>The process that last authenticated as this node; null if it must be pinged first.</summary>
    public KnownPeer? Peer => _peer;

    /// <summary>Pings the node with an empty request, to learn its process ID and HTTP version.</summary>
    /// <returns>Why the node does not accept commands; null if it does.</returns>
    public Task<NodeFailure?> PingAsync(CancellationToken cancellationToken) =>
        PingAsync(RequestSigner.AnyRecipient, cancellationToken);

    /// <summary>Pings the node with a special recipient, which <see cref="RequestSigner"/> defines.</summary>
    public async Task<NodeFailure?> PingAsync(string recipient, CancellationToken cancellationToken)
    {
        KnownPeer? pinged = null;
        try
        {
            using HttpResponseMessage response = _peer is { NeedsHttp2: true }
                ? await SendPingAsync(usesHttp2: true).ConfigureAwait(false)
                : await Http2Fallback.SendAsync(_address, SendPingAsync, IsFromNode).ConfigureAwait(false);
            if (pinged is null)
                return Explain(response) with { MayHaveRun = false };
            _peer = pinged;
            return null;
        }
        catch (Exception failure)
        {
            return Explain(failure) with { MayHaveRun = false };
        }

        bool IsFromNode(HttpResponseMessage response) =>
            pinged is not null || response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;

        async Task<HttpResponseMessage> SendPingAsync(bool usesHttp2)
        {
            (HttpResponseMessage response, string requestProof) =
                await SendAsync([], new(recipient, usesHttp2), cancellationToken).ConfigureAwait(false);
            pinged = signer.ReadRefusal(response, requestProof) is { } number ? new(number, usesHttp2) : null;
            return response;
        }
    }

    /// <summary>Sends commands, and waits for the headers of the response.</summary>
    /// <returns>The response, and the request's signature, which is needed to verify the response.</returns>
    public async Task<(HttpResponseMessage Response, string Proof)> SendAsync(
        ForwardedCommand[] commands, KnownPeer peer, CancellationToken cancellationToken)
    {
        // JsonContent cannot be used, because a header must contain the signature of the raw bytes.
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(commands, ForwardingJson.Default.ForwardedCommandArray);
        using HttpRequestMessage request = new(HttpMethod.Post, _address)
        {
            Content = new ByteArrayContent(body),
            Version = http.DefaultRequestVersion,
            VersionPolicy = http.DefaultVersionPolicy,
        };
        if (peer.NeedsHttp2)
            request.UseHttp2();

        request.Content.Headers.TryAddWithoutValidation("Content-Type", "application/json; charset=utf-8");
        string header = signer.SignRequest(peer.Number, body);
        request.Headers.TryAddWithoutValidation(RequestSigner.Header, header);
        HttpResponseMessage response = await http
            .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken)
            .ConfigureAwait(false);
        return (response, header[^RequestSigner.Length..]);
    }

    /// <summary>Whether the response is a signed rejection. If so, stores the process ID that it contains.</summary>
    public bool IsRefusal(HttpResponseMessage response, string requestProof, KnownPeer peer)
    {
        if (signer.ReadRefusal(response, requestProof) is not { } number)
            return false;
        _peer = peer with { Number = number };
        return true;
    }

    /// <summary>Explains an unsigned response, and makes the next request ping the node first.</summary>
    public NodeFailure Explain(HttpResponseMessage response)
    {
        _peer = null;
        string reason = refused?.Find(_address, response)
            ?? $"responded with status {(int)response.StatusCode} and did not authenticate as a node of this cluster. "
                + $"{Advise(response.StatusCode)}";
        return new($"{endpoint} {reason}.", MayHaveRun: true)
        {
            IsUnauthorized = response.StatusCode == HttpStatusCode.Unauthorized,
        };
    }

    /// <summary>Explains why a request has no response, or only a part of it.</summary>
    public NodeFailure Explain(Exception failure)
    {
        // The handler reports a connect timeout as a cancellation with an inner TimeoutException.
        if (failure is OperationCanceledException)
        {
            string cause =
                DnsLookups.Explain(failure) is { } lookup ? $"cannot be reached: {lookup}" : "did not respond in time";
            return new($"{endpoint} {cause}.", failure.InnerException is not TimeoutException, true);
        }

        bool isUnreachable = failure is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError
                or HttpRequestError.NameResolutionError,
        };

        // When the node responds again, it may be another process, with another protocol.
        if (failure is HttpRequestException)
            _peer = null;
        string reason = refused?.Find(_address, failure)
            ?? $"{(isUnreachable ? "cannot be reached" : "dropped the connection")}: {Describe(failure)}";
        return new($"{endpoint} {reason}.", MayHaveRun: !isUnreachable);
    }

    // The outer exception often only says that there is an inner one.
    private static string Describe(Exception failure) => failure.GetBaseException().Message.TrimEnd('.');

    private static string Advise(HttpStatusCode status) => status switch
    {
        HttpStatusCode.Unauthorized => "Check that Cluster:Secret is the same on both nodes",
        HttpStatusCode.Forbidden => "Check that its Cluster:AllowedNetworks contains the address of this node",
        HttpStatusCode.NotFound =>
            $"Check its Cluster:AllowedPort, and that no proxy or other program handles {CommandEndpoint.Path}",
        _ => $"Check that no proxy or other program handles {CommandEndpoint.Path}",
    };
}

/// <summary>What a ping has revealed about a node.</summary>
/// <param name="Number">The random ID of its process.</param>
/// <param name="NeedsHttp2">Whether its server has rejected HTTP/1.1.</param>
internal sealed record KnownPeer(string Number, bool NeedsHttp2);

/// <summary>Why a request to a node has failed.</summary>
/// <param name="Reason">A sentence that names the node.</param>
/// <param name="MayHaveRun">Whether the node may have executed the commands of the request.</param>
/// <param name="IsLate">Whether the time for the request has run out.</param>
internal sealed record NodeFailure(string Reason, bool MayHaveRun, bool IsLate = false)
{
    /// <summary>Whether the node has rejected this node's secret or certificate.</summary>
    public bool IsUnauthorized { get; init; }
}
