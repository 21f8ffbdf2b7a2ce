using Catga.Cluster.Settings;
using Catga.Raft.Hosting;
using Catga.Settings;

namespace Catga.Cluster;

/// <summary>The settings for this node and its cluster, from the <c>Cluster</c> configuration section.</summary>
/// <remarks>
/// You can also provide each setting as an environment variable, such as <c>Cluster__LocalNodeEndpoint</c> or
/// <c>Cluster__Members__0</c>. If a setting is invalid, the host does not start, and the error message identifies the
/// setting.
/// </remarks>
public sealed class RaftClusterConfiguration
{
    /// <summary>The name of the configuration section.</summary>
    public const string SectionName = "Cluster";

    /// <summary>The address of a node that has no server. Nothing can listen on its port.</summary>
    internal const string NoEndpoint = "http://localhost:0";

    private ElectionTimes _times;

    /// <summary>The address at which the other nodes reach this one, such as <c>http://node0:5000</c>.</summary>
    /// <value>
    /// Default: none. Without an address and without members, the node runs alone, and other nodes cannot connect to
    /// it.
    /// </value>
    public string LocalNodeEndpoint { get; set; } = "";

    /// <summary>The addresses of the nodes that form the cluster. Including this node is optional.</summary>
    /// <value>
    /// Default: none, which creates a single-node cluster. The list is used to form the cluster. After that, the
    /// cluster tracks its own members. A cluster that began as a single node adds new nodes that have the same list.
    /// </value>
    public IReadOnlyList<string> Members { get; set; } = [];

    /// <summary>The name of this node. It must stay the same when the node restarts.</summary>
    /// <value>
    /// At most 100 letters, digits, '.', '-', '_' or ':'. Default: the host and port of the endpoint, or
    /// <c>localhost</c> without an endpoint.
    /// </value>
    public string? NodeId { get; set; }

    /// <summary>How long a follower waits to hear from the leader before it starts an election.</summary>
    /// <value>
    /// Greater than zero, and at most one minute. Default: 150 ms or three heartbeat
    /// intervals, whichever is greater. A node waits up to five times as long if it has just started or if heartbeats
    /// arrived late in the last 30 seconds. If the nodes are in different data centers, use at least 300 ms.
    /// </value>
    public TimeSpan ElectionTimeout
    {
        get => _times.ElectionTimeout;
        set => _times = _times with { ChosenTimeout = value };
    }

    /// <summary>How often the leader sends a heartbeat.</summary>
    /// <value>
    /// Greater than zero, and at most one minute. A node uses at most one third of <see cref="ElectionTimeout"/>.
    /// Default: 50 ms or one third of that timeout, whichever is less.
    /// </value>
    public TimeSpan HeartbeatInterval
    {
        get => _times.HeartbeatInterval;
        set => _times = _times with { ChosenInterval = value };
    }

    /// <summary>The interval that applies. It is short enough that one lost heartbeat starts no election.</summary>
    internal TimeSpan EffectiveHeartbeatInterval =>
        HeartbeatInterval < ElectionTimeout / 3 ? HeartbeatInterval : ElectionTimeout / 3;

    /// <summary>The folder for the log and votes. The node creates a subfolder named after itself.</summary>
    /// <value>
    /// A relative path starts at the content root. Default: <c>catga-data</c> with the replicated store. Otherwise
    /// null, so the node keeps everything in memory, and starts as a new member after a restart.
    /// </value>
    public string? PersistentStatePath
    {
        get;
        set => field = StatePathResolver.Resolve(WrittenStatePath = value, ContentRoot);
    }

    /// <summary>A shared secret that the nodes use to authenticate each other.</summary>
    /// <value>
    /// At least 16 characters. If the node has a loopback address, the default is a secret that all nodes of the same
    /// user on this machine share. Otherwise there is no default, and you need a secret or mutual TLS.
    /// </value>
    public string? Secret { get; set; }

    /// <summary>
    /// A second secret that this node accepts from callers, so that you can change <see cref="Secret"/> with rolling
    /// restarts. The node never uses it for its own requests.
    /// </summary>
    /// <value>At least 16 characters. Default: none.</value>
    public string? SecondarySecret { get; set; }

    /// <summary>
    /// The networks from which other nodes and backup commands can access this node, such as <c>10.0.0.0/8</c>. Client
    /// requests are not affected.
    /// </summary>
    /// <value>Default: none, which allows all networks.</value>
    public IReadOnlyList<string> AllowedNetworks { get; set; } = [];

    /// <summary>
    /// The only local port on which this node accepts requests from other nodes and backup commands. On other ports,
    /// the <c>/.catga</c> endpoints return status 404. Client requests are not affected.
    /// </summary>
    /// <value>1 to 65535. Default: null, which allows all ports.</value>
    public int? AllowedPort { get; set; }

    /// <summary>
    /// Whether this node joins an existing cluster instead of forming a new one. It connects to <see cref="Members"/>,
    /// and the leader adds it.
    /// </summary>
    /// <value>Default: false.</value>
    public bool JoinsExisting { get; set; }

    /// <summary>Whether this node votes but never leads.</summary>
    /// <value>Default: false. At least one other member must be able to lead.</value>
    public bool Standby { get; set; }

    /// <summary>
    /// Whether this node receives the data and serves reads, but never votes or leads. An observer joins an existing
    /// cluster, so the other nodes must not list it in <see cref="Members"/>.
    /// </summary>
    /// <value>Default: false.</value>
    public bool Observer { get; set; }

    /// <summary>
    /// Name-value pairs that describe this node, such as its zone. All nodes can read them from
    /// <see cref="ClusterMember.Metadata"/>.
    /// </summary>
    /// <value>Default: empty. The combined size of all names and values is limited to 1,024 bytes in UTF-8.</value>
    public IDictionary<string, string> Metadata { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// Whether the node reads the member list from <see cref="Members"/> at every startup, even if the list was also
    /// saved to a file.
    /// </summary>
    /// <value>
    /// Default: false. <c>UseInMemoryConfigurationStorage</c> sets it to true. It has no effect on embedded Raft, which
    /// keeps the members in its log.
    /// </value>
    public bool KeepMembersInMemory { get; set; }

    /// <summary>How long the leader waits for running commands before it transfers leadership.</summary>
    /// <value>Zero to one hour. Default: 5 s.</value>
    public TimeSpan HandOverTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether Catga serves <c>/health</c>, <c>/health/live</c> and <c>/health/ready</c>, unless the application maps
    /// these paths.
    /// </summary>
    /// <value>Default: true. Applies only if you call <c>AddClusterHealthCheck</c>.</value>
    public bool MapHealth { get; set; } = true;

    /// <summary>Options for commands that are forwarded to the leader.</summary>
    public ForwardingOptions Forwarding { get; } = new();

    /// <summary>Options for automatic membership changes by the leader.</summary>
    public MembershipOptions Membership { get; } = new();

    /// <summary>The content root of the application; empty if it is unknown.</summary>
    internal string ContentRoot { get; set; } = "";

    /// <summary>The value that the application has given <see cref="PersistentStatePath"/>.</summary>
    internal string? WrittenStatePath { get; private set; }

    /// <summary>Whether this node is a worker that only sends commands to the others.</summary>
    internal bool HasNoServer => LocalNodeEndpoint == NoEndpoint;

    /// <summary>Whether this node is the only one and needs no address.</summary>
    internal bool IsAlone => LocalNodeEndpoint.Length == 0 && Members.Count == 0 && !JoinsExisting && !Observer;

    /// <summary>The address of this node. For a node that runs alone, it is only a placeholder.</summary>
    internal Uri LocalAddress => new(IsAlone ? "http://localhost" : LocalNodeEndpoint);

    /// <summary>Errors in the configuration, such as a text where a number is expected.</summary>
    internal IReadOnlyList<string> Unreadable { get; private set; } = [];

    /// <summary>Keys in the section that are not Catga settings.</summary>
    internal IReadOnlyList<string> UnknownSettings { get; private set; } = [];

    /// <summary>Reads the <c>Cluster</c> section. Errors are reported at host startup.</summary>
    /// <param name="configuration">The application's root configuration.</param>
    /// <returns>The settings, with defaults for missing values.</returns>
    public static RaftClusterConfiguration FromConfiguration(IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        RaftClusterConfiguration read = new() { ContentRoot = configuration[HostDefaults.ContentRootKey] ?? "" };
        read.Read(configuration);
        return read;
    }

    internal void Read(IConfiguration configuration)
    {
        SettingsReader section = new(configuration.GetSection(SectionName));
        LocalNodeEndpoint = section.Text(nameof(LocalNodeEndpoint)) ?? LocalNodeEndpoint;
        Members = section.List(nameof(Members)) ?? Members;
        NodeId = section.Text(nameof(NodeId)) ?? NodeId;
        if (section.Text(nameof(ElectionTimeout)) is not null)
            ElectionTimeout = section.Time(nameof(ElectionTimeout), ElectionTimeout);
        if (section.Text(nameof(HeartbeatInterval)) is not null)
            HeartbeatInterval = section.Time(nameof(HeartbeatInterval), HeartbeatInterval);
        PersistentStatePath = section.Text(nameof(PersistentStatePath)) ?? PersistentStatePath;
        Secret = section.Text(nameof(Secret)) ?? Secret;
        AllowedNetworks = section.List(nameof(AllowedNetworks)) ?? AllowedNetworks;
        KeepMembersInMemory = section.Flag(nameof(KeepMembersInMemory), KeepMembersInMemory);
        JoinsExisting = section.Flag(nameof(JoinsExisting), JoinsExisting);
        Standby = section.Flag(nameof(Standby), Standby);
        Observer = section.Flag(nameof(Observer), Observer);
        foreach ((string name, string value) in section.Pairs(nameof(Metadata)))
            Metadata[name] = value;
        HandOverTimeout = section.Time(nameof(HandOverTimeout), HandOverTimeout);
        MapHealth = section.Flag(nameof(MapHealth), MapHealth);
        ReadForwarding(section.Section(nameof(Forwarding)));
        ReadMembership(section.Section(nameof(Membership)));
        AllowedPort = (int?)section.Value(nameof(AllowedPort), typeof(int)) ?? AllowedPort;
        SecondarySecret = section.Text(nameof(SecondarySecret)) ?? SecondarySecret;
        section.Leave("Broadcast", "Etcd", "Lease", "Locks", "QuickTakeover", "Raft", "Tasks");
        section.CheckNames();
        Unreadable = section.Mistakes;
        UnknownSettings = section.Warnings;
    }

    private void ReadForwarding(SettingsReader section)
    {
        ForwardingOptions to = Forwarding;
        to.Timeout = section.Time(nameof(to.Timeout), to.Timeout);
        to.AttemptTimeout = section.Time(nameof(to.AttemptTimeout), to.AttemptTimeout);
        to.MaxRetries = section.Number(nameof(to.MaxRetries), to.MaxRetries);
        to.RetryDelay = section.Time(nameof(to.RetryDelay), to.RetryDelay);
        to.MaxWaitingForLeader = section.Number(nameof(to.MaxWaitingForLeader), to.MaxWaitingForLeader);
        to.MaxConcurrentRequests = section.Number(nameof(to.MaxConcurrentRequests), to.MaxConcurrentRequests);
        to.MaxRequestBytes = section.Number(nameof(to.MaxRequestBytes), to.MaxRequestBytes);
        to.MaxReplyBytes = section.Number(nameof(to.MaxReplyBytes), to.MaxReplyBytes);
        to.ReplyWindow = section.Time(nameof(to.ReplyWindow), to.ReplyWindow);
        to.MaxRecordedReplies = section.Number(nameof(to.MaxRecordedReplies), to.MaxRecordedReplies);
        to.MaxRecordedBytes = section.Number(nameof(to.MaxRecordedBytes), to.MaxRecordedBytes);
        to.SendsUser = section.Flag(nameof(to.SendsUser), to.SendsUser);
        to.UserClaims = section.List(nameof(to.UserClaims)) ?? to.UserClaims;

        to.ProxyTimeout = section.Time(nameof(to.ProxyTimeout), to.ProxyTimeout);
        section.CheckNames();
    }

    private void ReadMembership(SettingsReader section)
    {
        MembershipOptions to = Membership;
        to.ReloadMembers = section.Flag(nameof(to.ReloadMembers), to.ReloadMembers);
        to.DnsService = section.Text(nameof(to.DnsService)) ?? to.DnsService;
        to.CheckInterval = section.Time(nameof(to.CheckInterval), to.CheckInterval);
        to.RemoveAfter = section.Time(nameof(to.RemoveAfter), to.RemoveAfter);
        if (section.Text(nameof(to.DemoteAfter)) is not null)
            to.DemoteAfter = section.Time(nameof(to.DemoteAfter), to.DemoteAfter ?? TimeSpan.Zero);
        to.MinVoters = section.Number(nameof(to.MinVoters), to.MinVoters);
        section.CheckNames();
    }
}
