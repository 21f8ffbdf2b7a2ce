using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Catga.Raft.Hosting.Transport;

/// <summary>The reason why a certificate is rejected. Nodes send the name of the value to each other.</summary>
internal enum CertificateProblem
{
    NotTrusted,
    Expired,
    WrongName,
    Missing,
}

/// <summary>Finds and describes the problems of certificates.</summary>
internal static class CertificateProblems
{
    /// <summary>Determines why this node rejects the certificate of a server.</summary>
    public static CertificateProblem Find(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null)
            return CertificateProblem.Missing;
        if (chain is not null && chain.ChainStatus.Any(status => status.Status == X509ChainStatusFlags.NotTimeValid))
            return CertificateProblem.Expired;
        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? CertificateProblem.WrongName
            : CertificateProblem.NotTrusted;
    }

    /// <summary>Determines why this node rejects the certificate of a caller.</summary>
    public static CertificateProblem Find(X509Certificate2? certificate, DateTimeOffset now)
    {
        if (certificate is null)
            return CertificateProblem.Missing;
        return certificate.NotAfter < now.LocalDateTime ? CertificateProblem.Expired : CertificateProblem.NotTrusted;
    }

    /// <summary>Reads a problem that another node has sent.</summary>
    public static CertificateProblem Parse(string? text) =>
        Enum.TryParse(text, out CertificateProblem problem) ? problem : CertificateProblem.NotTrusted;

    /// <summary>Describes a certificate and its problem for the log.</summary>
    public static string Describe(this CertificateProblem problem, X509Certificate2? certificate)
    {
        string reason = problem switch
        {
            CertificateProblem.Expired => "it has expired",
            CertificateProblem.WrongName => "it is for another host name",
            CertificateProblem.Missing => "it is missing",
            _ => "it is not trusted",
        };
        return certificate is null ? reason : $"{reason} ({Describe(certificate)})";
    }

    /// <summary>Describes a certificate for the log.</summary>
    public static string Describe(X509Certificate2 certificate) => FormattableString.Invariant(
        $"{certificate.Subject}, valid until {certificate.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm:ss} UTC");
}

/// <summary>Thrown while a connection opens, when this node does not accept the certificate of the server.</summary>
internal sealed class CertificateRefusedException(CertificateProblem problem, X509Certificate2? certificate)
    : AuthenticationException($"its certificate was rejected: {problem.Describe(certificate)}")
{
    public CertificateProblem Problem => problem;

    /// <summary>The hash of the rejected certificate.</summary>
    public string? Thumbprint { get; } = certificate?.Thumbprint;
}
