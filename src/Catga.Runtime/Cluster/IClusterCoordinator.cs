using Catga.Dispatch;

namespace Catga.Cluster;

/// <summary>Reports which node leads the cluster, as far as this node knows.</summary>
/// <remarks>
/// A process can pause after it reads <see cref="IsLeader"/>, and another node may be the leader when it resumes.
/// Leader-only work should therefore use the <see cref="LeadershipToken"/>. Other systems can use the fencing token to
/// reject a former leader.
/// </remarks>
[RequiresRegistration(typeof(IClusterCoordinator), RequiresRegistrationAttribute.Cluster)]
public interface IClusterCoordinator
{
    /// <summary>The name of this node.</summary>
    string NodeId { get; }

    /// <summary>Whether this node is the leader. Each read checks the clock.</summary>
    bool IsLeader => Status.IsSelf;

    /// <summary>The address of the leader, such as <c>http://node1:5000</c>; null when no leader is known.</summary>
    string? LeaderEndpoint => Status.LeaderEndpoint;

    /// <summary>
    /// A consistent snapshot of the cluster state. The coordinator's other properties can change between two reads.
    /// </summary>
    ClusterStatus Status { get; }

    /// <summary>The nodes in the cluster, or the configured nodes if the cluster has not formed yet.</summary>
    IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>Canceled when this node loses leadership. Already canceled if this node is not the leader.</summary>
    CancellationToken LeadershipToken => Status.LeadershipTerm?.Lost ?? new CancellationToken(canceled: true);

    /// <summary>The cluster's distributed locks.</summary>
    IClusterLocks Locks { get; }

    /// <summary>
    /// Raised with true when this node becomes the leader, and with false when it loses leadership. Each subscriber is
    /// called on a thread pool thread, one call at a time, so a slow subscriber does not delay others.
    /// </summary>
    /// <remarks>
    /// The event is not raised for the initial state. Read <see cref="IsLeader"/> after you subscribe.
    /// </remarks>
#pragma warning disable MA0046 // A handler with one parameter is simpler for applications.
    event Action<bool>? LeadershipChanged;
#pragma warning restore MA0046

    /// <summary>Waits until this node is the leader.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>This node's leadership term.</returns>
    ValueTask<LeadershipTerm> WaitForLeadershipAsync(CancellationToken cancellationToken = default);

    /// <summary>Waits until a leader is known, which may be this node.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>A status that identifies the leader.</returns>
    /// <exception cref="OperationCanceledException">The wait was canceled, or this node had a fatal error.</exception>
    ValueTask<ClusterStatus> WaitForLeaderAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks a majority of the nodes whether this node is still the leader. The check does not depend on clocks.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The leadership term, confirmed by a majority after the call began; null if this node is not the leader.
    /// </returns>
    ValueTask<LeadershipTerm?> ConfirmLeadershipAsync(CancellationToken cancellationToken = default);

    /// <summary>Runs a delegate if this node is the leader.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="work">
    /// The work to run. Its token is canceled when this node loses leadership or the caller stops waiting.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The result of the work; <see cref="ClusterErrorCodes.NotLeader"/> if it did not run; or
    /// <see cref="ClusterErrorCodes.OutcomeUnknown"/> if this node lost leadership in the meantime.
    /// </returns>
    ValueTask<CatgaResult<T>> ExecuteIfLeaderAsync<T>(
        Func<LeadershipTerm, CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Transfers leadership to another node. Only the leader can do this. It first waits for running commands and
    /// signals background tasks to finish. Meanwhile, new commands wait for the next leader.
    /// </summary>
    /// <param name="nodeId">The name of the next leader; null to choose the node with the newest data.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a transfer that has already begun.</param>
    /// <returns>A success if this node is no longer the leader; otherwise, an error.</returns>
    ValueTask<CatgaResult<Unit>> HandOverAsync(string? nodeId = null, CancellationToken cancellationToken = default);
}
