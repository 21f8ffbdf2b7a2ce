using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>
/// A certificate authority, and PEM files with the certificate of the nodes. The files are symbolic links. Renewing the
/// certificate writes new files, and changes the links one after the other.
/// </summary>
internal sealed class NodeCertificateFixture : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-certificates-");
    private readonly X509Certificate2 _authority = IssueAuthority();
    private int _version;

    internal NodeCertificateFixture() => Renew();

    internal string CertificatePath => Path.Combine(_folder.FullName, "tls.crt");

    internal string KeyPath => Path.Combine(_folder.FullName, "tls.key");

    /// <summary>The serial number of the certificate that is in the files.</summary>
    internal string Serial { get; private set; } = "";

    internal CertificateFile Open() => new(CertificatePath, KeyPath);

    /// <summary>Replaces the certificate and the key.</summary>
    internal void Renew(int daysUntilEnd = 1)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=node", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 issued = request.Create(
            _authority, now.AddDays(-8), now.AddDays(daysUntilEnd), RandomNumberGenerator.GetBytes(8));

        string version = $"version-{++_version}";
        DirectoryInfo files = _folder.CreateSubdirectory(version);
        File.WriteAllText(Path.Combine(files.FullName, "tls.crt"), issued.ExportCertificatePem());
        File.WriteAllText(Path.Combine(files.FullName, "tls.key"), key.ExportPkcs8PrivateKeyPem());
        Link(CertificatePath, $"{version}/tls.crt");
        Link(KeyPath, $"{version}/tls.key");
        Serial = issued.SerialNumber;
    }

    /// <summary>True if the authority has issued a certificate and it has not expired.</summary>
    internal bool IsValid(X509Certificate? certificate)
    {
        using X509Chain chain = new();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(_authority);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        return certificate is X509Certificate2 shown && chain.Build(shown);
    }

    public void Dispose()
    {
        _authority.Dispose();
        TemporaryFolder.Delete(_folder.FullName);
    }

    private static void Link(string path, string target)
    {
        // On Windows, only administrators can create symbolic links by default.
        if (OperatingSystem.IsWindows())
        {
            string file = Path.Combine(Path.GetDirectoryName(path)!, target);
            Assert.True(SpinWait.SpinUntil(() => TryCopy(file, path), Deadline.Default), $"{path} stays in use.");
            return;
        }

        File.CreateSymbolicLink(path + ".new", target);
        File.Move(path + ".new", path, overwrite: true);
    }

    // Windows cannot replace a file while a node reads it.
    private static bool TryCopy(string file, string path)
    {
        try
        {
            File.Copy(file, path, overwrite: true);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static X509Certificate2 IssueAuthority()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-9), now.AddDays(9));
    }
}
