using Catga.Raft.Identity;
using Catga.Raft.Membership;

namespace Catga.Raft;

/// <summary>A consistent snapshot of a node's status.</summary>
public sealed record RaftStatus
{
    /// <summary>The node and its incarnation.</summary>
    public required MemberId Self { get; init; }

    /// <summary>The role of the node in its term.</summary>
    public required RaftRole Role { get; init; }

    /// <summary>The current term.</summary>
    public required Term Term { get; init; }

    /// <summary>The leader of the term, if known. A leader reports itself once it is active.</summary>
    public required MemberId? Leader { get; init; }

    /// <summary>
    /// The time until which no other node can be the leader, on this node's clock. Compare it with the clock whenever
    /// the answer matters, and do not rely on a timer. Null if the node holds no lease.
    /// </summary>
    public required TimeSpan? LeaseUntil { get; init; }

    /// <summary>The last entry in the log.</summary>
    public required LogIndex LastIndex { get; init; }

    /// <summary>The last entry that is durable on this node's disk.</summary>
    public required LogIndex PersistedIndex { get; init; }

    /// <summary>The last entry that the node knows to be committed.</summary>
    public required LogIndex CommitIndex { get; init; }

    /// <summary>The latest configuration in the log, even if it is not committed yet.</summary>
    public required ClusterConfiguration Configuration { get; init; }
}

/// <summary>The role of a node in its term.</summary>
public enum RaftRole
{
    /// <summary>Follows the leader and votes in elections.</summary>
    Follower,

    /// <summary>Checks whether it could win an election before it increments the term (dissertation §9.6).</summary>
    PreCandidate,

    /// <summary>Asks for votes (Raft §5.2).</summary>
    Candidate,

    /// <summary>Has won the election. It becomes active when an entry of its term is committed.</summary>
    Leader,
}
