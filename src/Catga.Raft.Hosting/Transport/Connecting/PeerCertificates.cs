using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Primitives;

namespace Catga.Raft.Hosting.Transport;

/// <summary>
/// Applies the certificates to connections between nodes. If one node rejects the certificate of another, both learn
/// the reason.
/// </summary>
internal sealed class PeerCertificates
{
    /// <summary>The header with the <see cref="CertificateProblem"/> of the receiver's certificate.</summary>
    private const string Header = "Catga-Certificate-Refused";

    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromSeconds(1);

    private readonly PeerTlsOptions _tls;
    private readonly TimeProvider _clock;

    public PeerCertificates(PeerTlsOptions tls, TimeProvider clock, ILogger logger)
    {
        _tls = tls;
        _clock = clock;
        tls.CertificateFile?.LogTo(logger, clock);
    }

    private X509Certificate2? OwnCertificate => _tls.CertificateFile?.Current ?? _tls.ClientCertificate;

    /// <summary>Checks the certificate of a caller. Returns null, or the reason why the caller is rejected.</summary>
    public static string? Refuse(HttpContext context, Func<X509Certificate2, bool> isMember, TimeProvider clock)
    {
        X509Certificate2? certificate = context.Connection.ClientCertificate;
        if (certificate is not null && isMember(certificate))
            return null;

        // The certificate belongs to the connection. On a new one, the caller can present a renewed certificate.
        context.Response.Headers.Connection = "close";
        CertificateProblem problem = CertificateProblems.Find(certificate, clock.GetUtcNow());
        context.Response.Headers[Header] = problem.ToString();
        return $"the caller presented no certificate that this node accepts: {problem.Describe(certificate)}";
    }

    /// <summary>Reads another node's notice that it has rejected this server's certificate.</summary>
    public static string? ReadNotice(HttpContext context) =>
        context.Request.Headers.TryGetValue(Header, out StringValues problem)
            ? CertificateProblems.Parse(problem).Describe(
                context.Features.Get<ISslStreamFeature>()?.SslStream.LocalCertificate as X509Certificate2)
            : null;

    /// <summary>Sets the certificates of a client. They are read for each new connection.</summary>
    public void ApplyTo(SslClientAuthenticationOptions ssl)
    {
        ssl.LocalCertificateSelectionCallback = (_, _, _, _, _) => OwnCertificate!;
        ssl.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            _tls.ValidateServer?.Invoke(sender, certificate, chain, errors) ?? errors == SslPolicyErrors.None
                ? true
                : throw new CertificateRefusedException(
                    CertificateProblems.Find(certificate, chain, errors), certificate as X509Certificate2);
    }

    /// <summary>
    /// Returns the reason if a request failed because of a certificate; otherwise null. If this node has rejected the
    /// peer's certificate, it also notifies the peer.
    /// </summary>
    public string? Explain(Uri node, Exception failure)
    {
        if (failure.GetBaseException() is CertificateRefusedException refusal)
        {
            _ = SendNoticeAsync(node, refusal);
            return refusal.Message;
        }

        // A server that checks certificates itself ends the handshake, or the connection without a response.
        return (failure as HttpRequestException)?.HttpRequestError
                is HttpRequestError.SecureConnectionError or HttpRequestError.Unknown or HttpRequestError.ResponseEnded
            && OwnCertificate is { } own
            && CertificateProblems.Find(own, _clock.GetUtcNow()) is CertificateProblem.Expired
                ? RefusalOf(CertificateProblem.Expired)
                : null;
    }

    /// <summary>Returns the reason if a node rejects the certificate of this node; otherwise null.</summary>
    public string? Explain(HttpResponseMessage answer) =>
        answer.Headers.TryGetValues(Header, out IEnumerable<string>? problems)
            ? RefusalOf(CertificateProblems.Parse(problems.First()))
            : null;

    private string RefusalOf(CertificateProblem problem) =>
        $"it rejected the certificate of this node: {problem.Describe(OwnCertificate)}";

    // The request contains nothing secret, because the receiver has not proved who it is.
    private static async Task SendNoticeAsync(Uri node, CertificateRefusedException refusal)
    {
        using SocketsHttpHandler handler = new() { UseProxy = false, AllowAutoRedirect = false, UseCookies = false };
        handler.ConnectCallback = FailFastTcpConnector.Default.OpenStreamAsync;
        handler.SslOptions.RemoteCertificateValidationCallback =
            (_, shown, _, _) => shown is X509Certificate2 same && same.Thumbprint == refusal.Thumbprint;
        using HttpClient http = new(handler) { Timeout = NoticeTimeout };
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(node, RaftTransportOptions.Path));
        request.Headers.Add(Header, refusal.Problem.ToString());
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request).ConfigureAwait(false);
        }
        catch (Exception unreachable) when (unreachable is HttpRequestException or OperationCanceledException)
        {
            // This node has logged the reason anyway.
        }
    }
}
