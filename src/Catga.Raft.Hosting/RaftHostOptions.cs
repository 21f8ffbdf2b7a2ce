using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Catga.Raft.Hosting;

/// <summary>Options for a Raft node. They are validated at startup.</summary>
public sealed class RaftHostOptions
{
    private ElectionTimes _times;

    /// <summary>The name of the node. It must stay the same across restarts.</summary>
    /// <value>Default: the host and port of <see cref="LocalEndpoint"/>, in lowercase.</value>
    public string? NodeId { get; set; }

    /// <summary>The URL at which the other nodes reach this node: http or https, absolute, without a path.</summary>
    /// <value>Required.</value>
    public Uri? LocalEndpoint { get; set; }

    /// <summary>The URLs of the nodes that form a new cluster. Including this node is optional.</summary>
    /// <value>Default: empty. The node then forms a cluster alone.</value>
    public IList<Uri> Members { get; } = [];

    /// <summary>
    /// True if the node joins an existing cluster. It connects to <see cref="Members"/>, and the leader adds it. If the
    /// node is removed from the cluster while it runs, it joins again only when it restarts.
    /// </summary>
    /// <value>Default: false.</value>
    public bool JoinsExisting { get; set; }

    /// <summary>True if the node votes but never leads.</summary>
    /// <value>Default: false. At least one other member must be able to lead.</value>
    public bool IsStandby { get; set; }

    /// <summary>
    /// True if the node receives the log and serves reads, but never votes or leads. An observer joins an existing
    /// cluster, as with <see cref="JoinsExisting"/>, so the other nodes must not list it in <see cref="Members"/>.
    /// </summary>
    /// <value>Default: false.</value>
    public bool IsObserver { get; set; }

    /// <summary>
    /// Name-value pairs that describe this node, such as its zone. Every connected node can read them.
    /// </summary>
    /// <value>Default: empty. The combined size of all names and values is limited to 1,024 bytes in UTF-8.</value>
    public IDictionary<string, string> Metadata { get; } = new Dictionary<string, string>();

    /// <summary>How long a follower waits for a message from a leader before it starts an election.</summary>
    /// <value>
    /// At least three heartbeat intervals. Default: 150 ms or three heartbeat intervals, whichever is greater. The node
    /// waits up to five times as long if it has just started or if heartbeats arrived late in the last 30 seconds.
    /// </value>
    public TimeSpan ElectionTimeout
    {
        get => _times.ElectionTimeout;
        set => _times = _times with { ChosenTimeout = value };
    }

    /// <summary>How often a leader sends heartbeats.</summary>
    /// <value>Greater than zero. Default: 50 ms, or a third of the election timeout if that is less.</value>
    public TimeSpan HeartbeatInterval
    {
        get => _times.HeartbeatInterval;
        set => _times = _times with { ChosenInterval = value };
    }

    /// <summary>The folder for the state. Each node uses a subfolder named after itself.</summary>
    /// <value>Default: null. The state is then kept in memory, and the node loses it when it restarts.</value>
    public string? PersistentStatePath { get; set; }

    /// <summary>The secret that the nodes of the cluster share.</summary>
    /// <value>
    /// At least 16 characters. Default: on a loopback address, a secret that all nodes of the same user on the same
    /// machine share. It is in a file that only this user can read. On other addresses there is no default: a secret or
    /// mutual TLS is required.
    /// </value>
    public string? Secret { get; set; }

    /// <summary>
    /// A second secret that this node accepts from callers, so that you can change <see cref="Secret"/> with rolling
    /// restarts. The node never uses it for its own requests.
    /// </summary>
    /// <value>At least 16 characters. Default: none.</value>
    public string? SecondarySecret { get; set; }

    /// <summary>The certificates for connections between https endpoints.</summary>
    public PeerTlsOptions Tls { get; } = new();

    /// <summary>The number of applied entries after which a snapshot is taken.</summary>
    /// <value>At least 1. Default: 100,000.</value>
    public int SnapshotEveryEntries { get; set; } = 100_000;

    /// <summary>The log size since the last snapshot, in bytes, that triggers the next snapshot.</summary>
    /// <value>At least 1 MiB. Default: 64 MiB.</value>
    public long SnapshotEveryBytes { get; set; } = 64L * 1024 * 1024;

    /// <summary>The size at which a new log file is started, in bytes.</summary>
    /// <value>At least 64 KiB. Default: 16 MiB.</value>
    public int SegmentBytes { get; set; } = 16 * 1024 * 1024;

    /// <summary>The maximum size of a command, in bytes.</summary>
    /// <value>From 1 byte to 512 MiB. Default: 1 MiB.</value>
    public int MaxCommandBytes { get; set; } = 1024 * 1024;

    /// <summary>
    /// The maximum number of commands waiting to be applied. Additional commands are rejected as busy.
    /// </summary>
    /// <value>At least 1. Default: 10,000.</value>
    public int MaxPendingProposals { get; set; } = 10_000;

    /// <summary>Whether the leader serves reads without contacting a quorum while it holds its lease.</summary>
    /// <value>Default: false. Safe only if no clock in the cluster runs more than 10% faster than another.</value>
    public bool LeaseReads { get; set; }

    /// <summary>True if the node has no endpoint for other nodes.</summary>
    internal bool IsAlone { get; set; }

    /// <summary>Whether the node refuses to form a new cluster beside the data of a node that ran alone.</summary>
    internal bool RefusesToLeaveData { get; set; }

    /// <summary>Returns the state that the node uses in place of the registered one.</summary>
    internal Func<IReplicatedState, IReplicatedState> DecorateState { get; set; } = static state => state;

    /// <summary>False if the application has suppressed the warning about an even number of members.</summary>
    internal bool WarnsOfEvenCount { get; set; } = true;

    /// <summary>
    /// Whether the node expects to be slow for 30 seconds after startup. Tests turn this off to measure nodes as if
    /// they had run for a long time.
    /// </summary>
    internal bool IsSlowAfterStart { get; set; } = true;

    /// <summary>The highest feature level that this version supports. Tests lower it.</summary>
    internal int SupportedFeatureLevel { get; set; } = FeatureLevels.Newest;
}

/// <summary>The certificates for connections between nodes with https endpoints.</summary>
public sealed class PeerTlsOptions
{
    /// <summary>
    /// The client certificate that this node presents when it connects to other nodes. It is reloaded when its files
    /// are replaced. To also use it as the server certificate, call <see cref="Hosting.CertificateFile.ApplyTo"/>.
    /// </summary>
    /// <value>Default: null. <see cref="ClientCertificate"/> is then presented.</value>
    public CertificateFile? CertificateFile { get; set; }

    /// <summary>
    /// The client certificate that this node presents when it connects to other nodes. If you replace it while the node
    /// is running, new connections use the new certificate.
    /// </summary>
    /// <value>Default: null, no certificate. It is ignored if <see cref="CertificateFile"/> is set.</value>
    public X509Certificate2? ClientCertificate { get; set; }

    /// <summary>Validates the certificate of a node that this node connects to.</summary>
    /// <value>Default: null. The certificate must be trusted by the machine and match the host name.</value>
    public RemoteCertificateValidationCallback? ValidateServer { get; set; }

    /// <summary>
    /// Validates the client certificate of a connecting node, after the server has accepted it. By default, the server
    /// accepts certificates that the machine trusts. If you set this property, nodes without a certificate are rejected
    /// and no secret is required. The certificates on both sides must then distinguish cluster members from all other
    /// parties.
    /// </summary>
    /// <value>Default: null. Client certificates are ignored.</value>
    public Func<X509Certificate2, bool>? ValidateClient { get; set; }
}

/// <summary>Numbers the formats that nodes write and send. A released level never changes.</summary>
internal static class FeatureLevels
{
    /// <summary>The level of the first release.</summary>
    public const int First = 1;

    /// <summary>The highest level that this version supports.</summary>
    public const int Newest = First;
}
