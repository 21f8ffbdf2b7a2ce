using System.Net;
using Catga.Cluster.Engines;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Catga.Cluster.DotNext;

/// <summary>The parts of a DotNext cluster that differ between HTTP and TCP.</summary>
internal interface IDotNextTransport
{
    IRaftCluster Cluster { get; }

    /// <summary>The address of this node in DotNext's member list.</summary>
    EndPoint LocalAddress { get; }

    /// <summary>The shortest time for which a node that has received a heartbeat votes for no other node.</summary>
    TimeSpan ElectionTimeout { get; }

    /// <summary>Whether a node without stored members forms a cluster of one.</summary>
    bool IsColdStart { get; }

    /// <summary>Whether a leader counts as unknown until this node has asked for its metadata.</summary>
    bool NeedsMetadataOfLeader { get; }

    /// <summary>Returns the node ID of a member.</summary>
    string NameOf(EndPoint address);

    /// <summary>Returns the address of a member's HTTP server; null if it is unknown.</summary>
    string? FindEndpoint(EndPoint address, IReadOnlyDictionary<string, string> metadata);

    /// <summary>Returns DotNext's address for the node with this HTTP server; null if it is unknown.</summary>
    EndPoint? FindAddress(string endpoint);

    /// <summary>Reads the stored members. DotNext updates its member list only after a delay.</summary>
    ValueTask<IReadOnlyCollection<EndPoint>> LoadMembersAsync(CancellationToken cancellationToken);

    Task<bool> AddMemberAsync(EndPoint address, CancellationToken cancellationToken);

    Task<bool> RemoveMemberAsync(EndPoint address, CancellationToken cancellationToken);

    /// <summary>Lists the limits that depend on how the cluster was set up.</summary>
    IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings);

    /// <summary>Runs before the hosted services start.</summary>
    Task StartingAsync(CancellationToken cancellationToken);

    /// <summary>Runs when the server is listening.</summary>
    Task StartedAsync(CancellationToken cancellationToken);
}
