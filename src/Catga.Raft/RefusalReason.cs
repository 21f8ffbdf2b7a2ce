namespace Catga.Raft;

/// <summary>Specifies why a node rejected a request. A rejected request has no effect.</summary>
public enum RefusalReason
{
    /// <summary>The node is not the leader.</summary>
    NotLeader,

    /// <summary>The node has too many requests at the moment. Try again later.</summary>
    Busy,

    /// <summary>The command is larger than the limit.</summary>
    TooLarge,

    /// <summary>The leader is handing over leadership.</summary>
    HandingOver,

    /// <summary>
    /// Another change is in progress, or no entry of this term has been committed yet (dissertation §4.1).
    /// </summary>
    TooEarly,

    /// <summary>The learner has not caught up (dissertation §4.2.1).</summary>
    NotCaughtUp,

    /// <summary>The change is not possible with the current members.</summary>
    InvalidChange,

    /// <summary>Too many nodes have lost their state to form a quorum. An operator must decide what to do.</summary>
    StateLost,

    /// <summary>
    /// The node does not yet belong, or no longer belongs, to a cluster. Only a host returns this reason.
    /// </summary>
    NoCluster,

    /// <summary>The node has stopped or failed. Only a host returns this reason.</summary>
    Stopped,

    /// <summary>
    /// Too few of the remaining voters are responding to the leader. Without a majority, the cluster would have no
    /// leader.
    /// </summary>
    WouldLoseQuorum,
}
