namespace Catga.Cluster.Database;

/// <summary>Says how a node proves to etcd who it is, in the section <c>Cluster:Etcd</c>.</summary>
/// <remarks>The files have the format PEM. They are read again every two minutes, so you can replace them.</remarks>
public sealed class EtcdOptions
{
    /// <summary>A user of etcd that may read and write the keys that begin with the name of the cluster.</summary>
    /// <value>Default: none. It needs <see cref="Password"/>.</value>
    public string? User { get; set; }

    /// <summary>The password of <see cref="User"/>.</summary>
    /// <value>Default: none.</value>
    public string? Password { get; set; }

    /// <summary>The file with the certificates of the authorities that sign those of etcd.</summary>
    /// <value>Default: none, so the authorities of the operating system count.</value>
    public string? AuthorityFile { get; set; }

    /// <summary>The file with the client certificate. Without a password, its common name is the user.</summary>
    /// <value>Default: none. It needs <see cref="KeyFile"/>.</value>
    public string? CertificateFile { get; set; }

    /// <summary>The file with the private key of the client certificate.</summary>
    /// <value>Default: none.</value>
    public string? KeyFile { get; set; }
}
