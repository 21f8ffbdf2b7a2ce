using System.Net;
using System.Runtime.CompilerServices;
using Catga.Cluster.Engines;
using Catga.Cluster.Listeners;
using Catga.Raft.Hosting.Security;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Catga.Cluster.DotNext;

/// <summary>A DotNext cluster on its own TCP port. The application starts and stops it.</summary>
/// <remarks>Commands still travel over HTTP, so each node publishes the address of its server as metadata.</remarks>
internal sealed class TcpTransport : IDotNextTransport
{
    /// <summary>The metadata key for the address of a node's HTTP server.</summary>
    public const string EndpointKey = "catga-endpoint";

    private readonly RaftCluster _raft;
    private readonly RaftCluster.TcpConfiguration _node;
    private readonly ListeningCheck _listening;
    private readonly bool _acceptsAnyone;

    public TcpTransport(
        RaftCluster raft, RaftCluster.TcpConfiguration node, ListeningCheck listening, bool allowsUnauthenticated)
    {
        _raft = raft;
        _node = node;
        _listening = listening;
        bool isLoopback = GetHostEndPoint(node) is IPEndPoint bound && Loopback.IsLocalHost(bound.Address.ToString());
        _acceptsAnyone = !isLoopback && node.SslOptions?.ServerOptions.ClientCertificateRequired != true;
        if (_acceptsAnyone && !allowsUnauthenticated)
        {
            throw new InvalidOperationException(
                $"DotNext listens on {GetHostEndPoint(node)}, where Cluster:Secret does not apply. Anyone who can "
                + "reach this port can make the leader resign, or take its place. Require client certificates in "
                + "TcpConfiguration.SslOptions. If only the nodes can reach the port, call "
                + "UseDotNextCluster(allowUnauthenticatedTcp: true) instead.");
        }
    }

    public IRaftCluster Cluster => _raft;

    public EndPoint LocalAddress => _raft.LocalMemberAddress;

    public TimeSpan ElectionTimeout => TimeSpan.FromMilliseconds(_node.LowerElectionTimeout);

    public bool IsColdStart => _node.ColdStart;

    public bool NeedsMetadataOfLeader => true;

    /// <summary>Returns the configuration that the application has registered.</summary>
    public static RaftCluster.TcpConfiguration FindConfiguration(IServiceProvider services) =>
        services.GetService<RaftCluster.TcpConfiguration>()
        ?? services.GetService<RaftCluster.NodeConfiguration>() as RaftCluster.TcpConfiguration
        ?? throw NoCluster();

    /// <summary>Returns the cluster that the application has registered.</summary>
    public static RaftCluster FindCluster(IServiceProvider services) =>
        services.GetService<RaftCluster>() ?? services.GetService<IRaftCluster>() as RaftCluster ?? throw NoCluster();

    /// <summary>Returns the address of this node's HTTP server.</summary>
    public static string ReadEndpoint(RaftCluster.TcpConfiguration node) =>
        node.Metadata.TryGetValue(EndpointKey, out string? text) && Endpoints.Check(text, out Uri? endpoint) is null
            ? Endpoints.Format(endpoint!)
            : throw new InvalidOperationException(
                $"The other nodes forward commands over HTTP, so TcpConfiguration.Metadata[\"{EndpointKey}\"] must be "
                + "the address at which they reach this node's server, such as http://node0:5000. Set it before you "
                + "create the RaftCluster.");

    public string NameOf(EndPoint address) =>
        address is DnsEndPoint name ? $"{name.Host}:{name.Port}" : address.ToString()!;

    public string? FindEndpoint(EndPoint address, IReadOnlyDictionary<string, string> metadata) =>
        metadata.TryGetValue(EndpointKey, out string? text) && Endpoints.Check(text, out Uri? endpoint) is null
            ? Endpoints.Format(endpoint!)
            : null;

    public EndPoint? FindAddress(string endpoint) => null;

    public async ValueTask<IReadOnlyCollection<EndPoint>> LoadMembersAsync(CancellationToken cancellationToken) =>
        [.. (await _node.ConfigurationStorage.LoadConfigurationAsync(cancellationToken).ConfigureAwait(false)).Members];

    public Task<bool> AddMemberAsync(EndPoint address, CancellationToken cancellationToken) =>
        _raft.AddMemberAsync(address, cancellationToken);

    public Task<bool> RemoveMemberAsync(EndPoint address, CancellationToken cancellationToken) =>
        _raft.RemoveMemberAsync(address, cancellationToken);

    public IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings) =>
        DotNextLimits.OfExistingCluster(settings, _node.Standby, _node.Metadata)
            .Concat(DotNextLimits.OfTcp(settings, _acceptsAnyone));

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        // The term of an election is known for certain only while DotNext reports it, so this node needs a new one.
        if (_raft.Leader is { IsRemote: false })
            await Cluster.ResignAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => _listening.StartedAsync(cancellationToken);

    private static InvalidOperationException NoCluster() => new(
        "UseDotNextCluster() found no DotNext cluster. For HTTP, call DotNext's JoinCluster(). For TCP, register both "
        + "the RaftCluster and its RaftCluster.TcpConfiguration as singletons. To create a cluster from the Cluster "
        + "settings, call AddDotNextEngine() instead.");

    // The property is protected. PublicEndPoint can differ from the address on which the node listens.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_HostEndPoint")]
    private static extern EndPoint GetHostEndPoint(RaftCluster.NodeConfiguration node);
}
