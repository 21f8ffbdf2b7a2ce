using System.Net;
using System.Net.Sockets;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Verifies an address with a signed, empty request that names the expected endpoint.</summary>
internal sealed class NodeAddressVerifier(RequestSigner signer, PeerCertificates certificates) : INodeAddressVerifier
{
    public async Task<bool?> VerifyAsync(Uri endpoint, IPAddress address, CancellationToken cancellationToken)
    {
        DnsEndPoint target = new(address.ToString(), endpoint.Port);
        using SocketsHttpHandler handler = new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,

            // With the handler's own token, a connection attempt would outlast the request.
            ConnectCallback = async (_, _) => new NetworkStream(
                await FailFastTcpConnector.Default.ConnectAsync(target, cancellationToken).ConfigureAwait(false),
                ownsSocket: true),
        };
        certificates.ApplyTo(handler.SslOptions);
        using HttpClient http = new(handler, disposeHandler: false);
        NodeConnection connection = new(Endpoints.Format(endpoint), http, signer, refused: null);
        bool isThere = false;
        try
        {
            using HttpResponseMessage response =
                await Http2Fallback.SendAsync(endpoint, AskAsync, _ => isThere).ConfigureAwait(false);
            return isThere;
        }
        catch (HttpRequestException)
        {
            return null;
        }

        async Task<HttpResponseMessage> AskAsync(bool usesHttp2)
        {
            (HttpResponseMessage answer, string proof) = await connection
                .SendAsync([], new(RequestSigner.RecipientAt(endpoint), usesHttp2), cancellationToken)
                .ConfigureAwait(false);
            isThere = answer.StatusCode == HttpStatusCode.OK && signer.ReadRefusal(answer, proof) is not null;
            return answer;
        }
    }
}
