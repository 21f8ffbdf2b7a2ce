namespace Catga.Raft.Hosting;

/// <summary>A running Raft node.</summary>
public interface IRaftHost : IReplicatedLog
{
    /// <summary>A consistent snapshot of the current status.</summary>
    RaftHostStatus Status { get; }

    /// <summary>
    /// This node's leadership if it is the leader and its lease is valid; otherwise, null. Each read checks the lease
    /// against the clock, so the result does not depend on timers.
    /// </summary>
    RaftLeadership? Leadership { get; }

    /// <summary>Registers a callback that runs when this node gains or loses leadership.</summary>
    /// <param name="changed">
    /// Receives the new leadership, or null when leadership ends. Runs on the thread pool.
    /// </param>
    /// <returns>An object that unregisters the callback when disposed.</returns>
    IDisposable OnLeadershipChanged(Action<RaftLeadership?> changed);

    /// <summary>
    /// Registers a callback that runs when the phase, role, term, leader or members change. Calls never overlap, and
    /// one call can cover several changes. New log entries and lease renewals do not trigger a call.
    /// </summary>
    /// <param name="changed">Receives the newest status. Runs on the thread pool.</param>
    /// <returns>An object that unregisters the callback when disposed.</returns>
    IDisposable OnStatusChanged(Action<RaftHostStatus> changed);

    /// <summary>Confirms with a quorum that this node is currently the leader.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The leadership, confirmed after the call began; null if this node is not the leader.</returns>
    ValueTask<RaftLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken);

    /// <summary>Transfers leadership to another voter. Only the leader can do this.</summary>
    /// <param name="target">The new leader; null for the voter whose log is most complete.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the transfer.</param>
    /// <returns>Null if this node has stepped down for the other one; otherwise, the reason for the refusal.</returns>
    ValueTask<Refusal?> TransferLeadershipAsync(NodeId? target, CancellationToken cancellationToken);

    /// <summary>
    /// Adds a node. Unless it is an observer, the node becomes a voter after it receives the log. Only the leader can
    /// do this.
    /// </summary>
    /// <param name="endpoint">The endpoint at which the new node is waiting to be added.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the addition.</param>
    /// <returns>
    /// Null if the node votes now, or has been added as an observer; otherwise, the reason for the refusal.
    /// </returns>
    ValueTask<Refusal?> AddMemberAsync(Uri endpoint, CancellationToken cancellationToken);

    /// <summary>
    /// Revokes a member's vote, so that it no longer counts toward the majority. Demote a failed member so that the
    /// cluster can tolerate another failure. The member regains its vote after it reconnects and catches up. Only the
    /// leader can do this, and it cannot demote itself.
    /// </summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>Null if the member no longer votes; otherwise, the reason for the refusal.</returns>
    ValueTask<Refusal?> DemoteMemberAsync(NodeId node, CancellationToken cancellationToken);

    /// <summary>Removes a node. Only the leader can do this. It can also remove itself, and then steps down.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>Null if the node has been removed; otherwise, the reason for the refusal.</returns>
    ValueTask<Refusal?> RemoveMemberAsync(NodeId node, CancellationToken cancellationToken);

    /// <summary>
    /// Forms a new cluster from this node's state when too many nodes have lost their state to form a quorum. Writes
    /// that existed only on the lost nodes are lost, so an operator must make this decision. Call this method on only
    /// one node.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>Null if this node leads the new cluster; otherwise, the reason for the refusal.</returns>
    ValueTask<Refusal?> ReformAsync(CancellationToken cancellationToken);
}

/// <summary>
/// A period during which a node is the leader and its lease is valid. If the lease expires and is renewed later, a new
/// period begins, even in the same term.
/// </summary>
/// <param name="Term">The term. It can be used as a fencing token.</param>
/// <param name="Lost">Canceled when the lease or the leadership ends. Callbacks run on the thread pool.</param>
public sealed record RaftLeadership(Term Term, CancellationToken Lost);
