using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Logs that no command can be sent to a node because one of the two nodes rejects a certificate.</summary>
internal sealed class CertificateRejectionLogger(
    PeerCertificates certificates, TimeProvider clock, ILogger<CertificateRejectionLogger> logger)
{
    private readonly LogThrottle _logThrottle = new(clock);

    /// <summary>Returns the reason if a request failed because of a certificate; otherwise null.</summary>
    public string? Find(Uri node, Exception failure) => Log(node, certificates.Explain(node, failure));

    /// <summary>Returns the reason if the node rejects the certificate of this node; otherwise null.</summary>
    public string? Find(Uri node, HttpResponseMessage answer) => Log(node, certificates.Explain(answer));

    private string? Log(Uri node, string? reason)
    {
        if (reason is null)
            return null;
        if (_logThrottle.ShouldLog(node.Authority, reason))
            ForwardingLog.CertificateRefused(logger, node.Authority, reason);
        return $"cannot be used: {reason}";
    }
}
