using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Catga.TestKit.Engines;

/// <summary>Signs certificates for 127.0.0.1, and writes them into a folder.</summary>
public sealed class TestCertificateAuthority : IDisposable
{
    private readonly string _folder;
    private readonly X509Certificate2 _own;

    public TestCertificateAuthority(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=Authority of the tests", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        (_folder, _own) = (folder, request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1)));
        System.IO.File.WriteAllText(File, _own.ExportCertificatePem());
    }

    /// <summary>The file with the certificate of the authority.</summary>
    public string File => Path.Combine(_folder, "authority.crt");

    /// <summary>Creates a certificate with a common name.</summary>
    /// <returns>The paths of its files.</returns>
    public (string Certificate, string Key) Issue(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 signed = request.Create(
            _own, new DateTimeOffset(_own.NotBefore), new DateTimeOffset(_own.NotAfter), Guid.NewGuid().ToByteArray());

        string path = Path.Combine(_folder, $"{name}-{Guid.NewGuid():N}");
        System.IO.File.WriteAllText($"{path}.crt", signed.ExportCertificatePem());
        System.IO.File.WriteAllText($"{path}.key", key.ExportPkcs8PrivateKeyPem());
        return ($"{path}.crt", $"{path}.key");
    }

    public void Dispose() => _own.Dispose();
}
