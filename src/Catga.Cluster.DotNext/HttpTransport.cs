using System.Net;
using Catga.Cluster.Engines;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Microsoft.AspNetCore.Connections;

namespace Catga.Cluster.DotNext;

/// <summary>A DotNext cluster that shares the application's HTTP server.</summary>
/// <param name="raft">The cluster.</param>
/// <param name="options">DotNext's settings.</param>
/// <param name="ownSetup">Null if the application has set up the cluster.</param>
internal sealed class HttpTransport(
    IRaftHttpCluster raft, IOptions<HttpClusterMemberConfiguration> options, DotNextClusterSetup? ownSetup = null)
    : IDotNextTransport
{
    public IRaftCluster Cluster => raft;

    public EndPoint LocalAddress { get; } = new UriEndPoint(raft.LocalMemberAddress);

    public TimeSpan ElectionTimeout => TimeSpan.FromMilliseconds(options.Value.LowerElectionTimeout);

    public bool IsColdStart => options.Value.ColdStart;

    // Without it, a redirect would send a client to the leader's internal address.
    public bool NeedsMetadataOfLeader => options.Value.Metadata.ContainsKey(ClusterMember.PublicAddressKey);

    public string NameOf(EndPoint address) => UriOf(address).Authority;

    public string FindEndpoint(EndPoint address, IReadOnlyDictionary<string, string> metadata) =>
        Endpoints.Format(UriOf(address));

    // All nodes have the endpoint of DotNext at the same path.
    public EndPoint FindAddress(string endpoint) =>
        new UriEndPoint(new Uri(new Uri(endpoint), raft.LocalMemberAddress.AbsolutePath));

    public async ValueTask<IReadOnlyCollection<EndPoint>> LoadMembersAsync(CancellationToken cancellationToken) =>
        raft.AuditTrail.ConfigurationStorage is IClusterConfigurationStorage<UriEndPoint> storage
            ? [.. (await storage.LoadConfigurationAsync(cancellationToken).ConfigureAwait(false)).Members]
            : [];

    public Task<bool> AddMemberAsync(EndPoint address, CancellationToken cancellationToken) =>
        raft.AddMemberAsync(UriOf(address), cancellationToken);

    public Task<bool> RemoveMemberAsync(EndPoint address, CancellationToken cancellationToken) =>
        raft.RemoveMemberAsync(UriOf(address), cancellationToken);

    public IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings) => ownSetup is null
        ? DotNextLimits.OfExistingCluster(settings, options.Value.Standby, options.Value.Metadata)
        : DotNextLimits.OfOwnCluster(settings);

    public Task StartingAsync(CancellationToken cancellationToken) =>
        ownSetup?.AddFirstMembersAsync(cancellationToken) ?? Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static Uri UriOf(EndPoint address) => ((UriEndPoint)address).Uri;
}
