namespace Catga.Cluster.Database;

/// <summary>Options for authenticating with etcd, from the <c>Cluster:Etcd</c> section.</summary>
/// <remarks>The files must be in PEM format. Catga reloads them every two minutes, so you can replace them.</remarks>
public sealed class EtcdOptions
{
    /// <summary>An etcd user that can read and write the keys that start with the cluster name.</summary>
    /// <value>Default: none. Requires <see cref="Password"/>.</value>
    public string? User { get; set; }

    /// <summary>The password of <see cref="User"/>.</summary>
    /// <value>Default: none.</value>
    public string? Password { get; set; }

    /// <summary>The file that contains the certificate authority (CA) certificates used to validate etcd.</summary>
    /// <value>Default: none, which uses the CAs that the operating system trusts.</value>
    public string? AuthorityFile { get; set; }

    /// <summary>
    /// The client certificate file. If no password is set, the certificate's common name is the user name.
    /// </summary>
    /// <value>Default: none. Requires <see cref="KeyFile"/>.</value>
    public string? CertificateFile { get; set; }

    /// <summary>The private key file for the client certificate.</summary>
    /// <value>Default: none.</value>
    public string? KeyFile { get; set; }
}
