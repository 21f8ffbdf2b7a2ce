using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Catga.Cluster.Listeners;

/// <summary>Finds the certificate that this node's server presents to other nodes.</summary>
/// <remarks>A server has no API for that, and can select a different certificate for each connection.</remarks>
internal static class ServerCertificateProbe
{
    /// <summary>Begins a TLS handshake with the server, and aborts it when the certificate arrives.</summary>
    /// <param name="address">The address that the server listens on.</param>
    /// <param name="hostName">The name that other nodes request.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <returns>Null if the server did not present a certificate.</returns>
    public static async Task<X509Certificate2?> ReadAsync(
        string address, string hostName, CancellationToken cancellationToken)
    {
        X509Certificate2? presented = null;
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = hostName,
            AllowTlsResume = false,
            ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
            CertificateChainPolicy =
                new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                presented = certificate is null
                    ? null
                    : X509CertificateLoader.LoadCertificate(certificate.GetRawCertData());
                return false;
            },
        };
        try
        {
            BindingAddress bound = BindingAddress.Parse(address);
            using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(LocalAddressOf(bound.Host), bound.Port, cancellationToken).ConfigureAwait(false);
            SslStream stream = new(new NetworkStream(socket));
            await using (stream.ConfigureAwait(false))
                await stream.AuthenticateAsClientAsync(options, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
            when (failure is AuthenticationException or IOException or SocketException or OperationCanceledException)
        {
            // The callback always ends the handshake with an error.
        }

        return presented;
    }

    // A server that is bound to a name, or to all addresses, also listens on the loopback address.
    private static IPAddress LocalAddressOf(string host) =>
        IPAddress.TryParse(host, out IPAddress? address)
        && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any)
            ? address
            : IPAddress.Loopback;
}
