namespace Catga.Cluster;

/// <summary>
/// A snapshot of what this node knows about its cluster. The properties are always consistent with each other.
/// </summary>
/// <remarks>
/// The information may be out of date when you read it, because another node may have become the leader.
/// </remarks>
public sealed record ClusterStatus
{
    /// <summary>The name of this node.</summary>
    public required string NodeId { get; init; }

    /// <summary>The role of this node.</summary>
    public required ClusterRole Role { get; init; }

    /// <summary>The current term; zero before the cluster is formed.</summary>
    public required long Term { get; init; }

    /// <summary>The name of the leader; null when no leader is known.</summary>
    public required string? LeaderNodeId { get; init; }

    /// <summary>The address of the leader, such as <c>http://node1:5000</c>; null when no leader is known.</summary>
    public required string? LeaderEndpoint { get; init; }

    /// <summary>Whether this node leads a majority, or follows a leader.</summary>
    public required bool HasQuorum { get; init; }

    /// <summary>
    /// Whether this node was elected, but a majority has not recently confirmed that it is still the leader.
    /// </summary>
    public required bool HasLostQuorum { get; init; }

    /// <summary>Whether so many nodes have lost their data that an operator must intervene.</summary>
    public required bool IsStateLost { get; init; }

    /// <summary>The index of the last log entry that this node knows to be committed.</summary>
    public required long CommitIndex { get; init; }

    /// <summary>This node's leadership term; null if it is not the leader.</summary>
    public LeadershipTerm? LeadershipTerm { get; init; }

    /// <summary>The same, also while a hand-over or a late renewal holds back new work.</summary>
    internal LeadershipTerm? OngoingTerm
    {
        get => field ?? LeadershipTerm;
        init;
    }

    /// <summary>The term whose renewal is late. It admits a command if a majority confirms it once more.</summary>
    internal LeadershipTerm? UnconfirmedTerm => HasLostQuorum ? OngoingTerm : null;

    /// <summary>Which members a new cluster waits for, as a complete sentence; null if it does not wait.</summary>
    internal string? MissingMembers { get; init; }

    /// <summary>Why there is no leader, as a complete sentence, if none is known.</summary>
    internal string NoLeaderReason => MissingMembers ?? "No leader is elected.";

    /// <summary>Whether this node has not known any leader since it started.</summary>
    internal bool IsStarting { get; init; }

    /// <summary>Whether this node is the leader.</summary>
    public bool IsSelf => LeadershipTerm is not null;
}

/// <summary>The role of a node.</summary>
public enum ClusterRole
{
    /// <summary>The node follows a leader, or waits for one.</summary>
    Follower,

    /// <summary>The node is requesting votes, or was elected but is not currently confirmed by a majority.</summary>
    Candidate,

    /// <summary>The node is the leader.</summary>
    Leader,
}
