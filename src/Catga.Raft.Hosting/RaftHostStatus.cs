using System.Collections.ObjectModel;
using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting;

/// <summary>A snapshot of the status of a node and its cluster.</summary>
public sealed record RaftHostStatus
{
    /// <summary>The name of the node.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The URL at which the other nodes reach this node.</summary>
    public required Uri Endpoint { get; init; }

    /// <summary>Indicates whether the node belongs to a cluster.</summary>
    public required ClusterPhase Phase { get; init; }

    /// <summary>The ID of the cluster; null before the cluster is formed.</summary>
    public required ClusterId? Cluster { get; init; }

    /// <summary>The status of the Raft algorithm; null before the cluster is formed.</summary>
    public required RaftStatus? Raft { get; init; }

    /// <summary>The URL of the leader, if it is known. The information may be outdated.</summary>
    public required Uri? LeaderEndpoint { get; init; }

    /// <summary>The last entry that this node has applied.</summary>
    public required LogIndex AppliedIndex { get; init; }

    /// <summary>The members of the cluster. Before the cluster is formed, the configured members.</summary>
    public required IReadOnlyList<HostMember> Members { get; init; }

    /// <summary>
    /// True if the disk has been unresponsive for 10 seconds. The node then cannot store anything, and the other nodes
    /// continue without it.
    /// </summary>
    public bool IsDiskHanging { get; init; }

    /// <summary>Whether files of the running node were deleted or replaced.</summary>
    internal bool AreFilesLost { get; init; }

    /// <inheritdoc cref="Runtime.LagTracker.EntriesBehind"/>
    internal long EntriesBehind { get; init; }

    /// <summary>Why the node is not a member, and the fix; null if it is a member or only has to wait.</summary>
    internal string? Problem { get; init; }

    /// <summary>Describes state left behind under an earlier name or address; null if there is none.</summary>
    internal string? UnusedNodeFolderWarning { get; init; }
}

/// <summary>Specifies whether a node belongs to a cluster.</summary>
public enum ClusterPhase
{
    /// <summary>There is no cluster yet. The node waits until it has connected to all configured members.</summary>
    Forming,

    /// <summary>There is a cluster, and the node waits until the leader adds it.</summary>
    Joining,

    /// <summary>The node is a member of a cluster.</summary>
    Member,

    /// <summary>The node has been removed from the cluster.</summary>
    Removed,

    /// <summary>Too many nodes have lost their state to form a quorum. An operator must decide what to do.</summary>
    StateLost,

    /// <summary>The node has stopped because of a fatal error. The log has the details.</summary>
    Failed,
}

/// <summary>A member of the cluster, as seen by this node.</summary>
public sealed record HostMember
{
    /// <summary>The name of the node; null if no node has connected from a configured endpoint yet.</summary>
    public required NodeId? Node { get; init; }

    /// <summary>The URL of the node.</summary>
    public required Uri Endpoint { get; init; }

    /// <summary>True if the node votes.</summary>
    public required bool IsVoter { get; init; }

    /// <summary>True if a connection to the node is open, or if the member is this node.</summary>
    public required bool IsConnected { get; init; }

    /// <summary>True if the node votes but never leads. False if it has never connected to this node.</summary>
    public bool IsStandby { get; init; }

    /// <summary>True if the node never votes. False if it has never connected to this node.</summary>
    public bool IsObserver { get; init; }

    /// <summary>The metadata that the node has set in <see cref="RaftHostOptions.Metadata"/>.</summary>
    /// <value>Empty if the node has never connected to this node.</value>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
