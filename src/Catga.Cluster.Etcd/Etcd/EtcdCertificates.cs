using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Validates the etcd options at startup, and passes their certificates to each new handler.</summary>
internal sealed class EtcdCertificates(IReadOnlyList<Uri> members) : IValidateOptions<EtcdOptions>
{
    public static void Apply(EtcdOptions options, SslClientAuthenticationOptions tls)
    {
        if (options.AuthorityFile is not null)
        {
            tls.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            tls.CertificateChainPolicy.CustomTrustStore.AddRange(ReadAll(options.AuthorityFile));
        }

        if (options.CertificateFile is not null)
        {
            // Windows cannot use a key that exists only in memory for TLS, so import it again.
            using var read = X509Certificate2.CreateFromPemFile(options.CertificateFile, options.KeyFile);
            tls.ClientCertificateContext = SslStreamCertificateContext.Create(
                X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), password: null),
                ReadAll(options.CertificateFile),
                offline: true);
        }
    }

    public ValidateOptionsResult Validate(string? name, EtcdOptions options)
    {
        if (options.User is null != options.Password is null)
            return ValidateOptionsResult.Fail("Set both Cluster:Etcd:User and Cluster:Etcd:Password, or neither.");
        if (options.CertificateFile is null != options.KeyFile is null)
            return ValidateOptionsResult.Fail("Set both Cluster:Etcd:CertificateFile and KeyFile, or neither.");
        if ((options.CertificateFile ?? options.AuthorityFile) is not null
            && members.FirstOrDefault(member => member.Scheme == Uri.UriSchemeHttp) is { } plain)
        {
            return ValidateOptionsResult.Fail($"Cluster:Etcd specifies a certificate, but {plain} does not use https.");
        }

        try
        {
            Apply(options, new SslClientAuthenticationOptions());
            return ValidateOptionsResult.Success;
        }
        catch (Exception failure) when (failure
            is IOException or CryptographicException or UnauthorizedAccessException or ArgumentException)
        {
            return ValidateOptionsResult.Fail($"A file specified in Cluster:Etcd cannot be used: {failure.Message}");
        }
    }

    private static X509Certificate2Collection ReadAll(string file)
    {
        X509Certificate2Collection all = [];
        all.ImportFromPemFile(file);
        return all.Count > 0 ? all : throw new IOException($"{file} contains no certificate in PEM format.");
    }
}
