using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Recovery;

/// <summary>Specifies which node starts a new cluster, and which other nodes are expected to join.</summary>
public sealed record RecoveryPlan
{
    /// <summary>The folder for the state, as in <see cref="RaftHostOptions.PersistentStatePath"/>.</summary>
    public required string StatePath { get; init; }

    /// <summary>The URL at which the other nodes will reach the node.</summary>
    /// <value>Required to restore a backup. Default: null. A surviving node then keeps its URL.</value>
    public Uri? LocalEndpoint { get; init; }

    /// <summary>The name of the node.</summary>
    /// <value>
    /// Default: null, which means the host and port of the endpoint. For a surviving node without an endpoint, it means
    /// the only node that has state in the folder.
    /// </value>
    public NodeId? NodeId { get; init; }

    /// <summary>
    /// The URLs of the other nodes. These nodes start with empty folders, are added when they connect, and become
    /// voters when they have caught up. If a node's name is not its host and port, the leader must add it instead.
    /// </summary>
    /// <value>
    /// The list can contain the node itself. Default: null, which means all members that the backup or the surviving
    /// node knows, with their names and URLs. An empty list means no other nodes.
    /// </value>
    public IReadOnlyList<Uri>? Members { get; init; }
}

/// <summary>Describes the folder that a recovery has created.</summary>
/// <param name="Node">The node that can be started now.</param>
/// <param name="Folder">The path of its folder.</param>
/// <param name="Cluster">The ID of the new cluster.</param>
/// <param name="Former">The ID of the cluster that the state comes from. Its members are rejected.</param>
/// <param name="StateIndex">The last entry that the state is known to contain. Later writes are lost.</param>
/// <param name="FirstIndex">All later entries have a higher index than this value.</param>
/// <param name="FirstTerm">All later terms are higher than this.</param>
/// <param name="KeptFolder">The surviving node's old folder, which can be deleted later; null for a backup.</param>
public sealed record RecoveredNode(
    NodeId Node,
    string Folder,
    ClusterId Cluster,
    ClusterId Former,
    LogIndex StateIndex,
    LogIndex FirstIndex,
    Term FirstTerm,
    string? KeptFolder);
