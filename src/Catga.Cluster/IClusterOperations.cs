using System.Text.Json.Serialization;
using Catga.Outbox;

namespace Catga.Cluster;

/// <summary>
/// Lets operators inspect and repair the cluster from any node. <c>AddCatgaCluster</c> registers this service.
/// </summary>
/// <remarks>To add or remove members, use <see cref="IClusterMembership"/>.</remarks>
public interface IClusterOperations
{
    /// <summary>Gets the status of a node.</summary>
    /// <param name="nodeId">The name of the node, which can be this node.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The status, or an error that explains why the node did not respond.</returns>
    ValueTask<CatgaResult<NodeStatus>> GetStatusAsync(string nodeId, CancellationToken cancellationToken = default);

    /// <summary>Gets the currently held <see cref="IClusterLocks"/> locks from the leader.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The locks, sorted by name; <see cref="CatgaErrorCodes.Invalid"/> if the engine does not support locks; or an
    /// error that explains why the leader did not respond. After a leader change, a lock is not listed until its holder
    /// reclaims it.
    /// </returns>
    ValueTask<CatgaResult<IReadOnlyList<HeldLock>>> GetLocksAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks the leader to republish a dead-lettered outbox message. To find these messages, use
    /// <see cref="IOutboxDeadLetters.GetDeadAsync"/>.
    /// </summary>
    /// <param name="messageId">The ID of the message.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The result of <see cref="IOutboxDeadLetters.ReplayAsync"/> on the leader.</returns>
    ValueTask<CatgaResult<Unit>> ReplayDeadLetterAsync(Guid messageId, CancellationToken cancellationToken = default);
}

/// <summary>The status that a node reports.</summary>
/// <param name="Role">The role of the node.</param>
/// <param name="Term">The current term; zero before the cluster is formed.</param>
/// <param name="CommitIndex">
/// The last log entry that the node knows to be committed. A node whose index is lower than that of the leader is
/// behind. Zero for an engine without a log.
/// </param>
public sealed record NodeStatus(ClusterRole Role, long Term, long CommitIndex)
{
    /// <summary>Whether the node is drained. See <see cref="IClusterControl.DrainNodeAsync"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDrained { get; init; }
}

/// <summary>A lock that is held.</summary>
/// <param name="Resource">The name of the locked resource.</param>
/// <param name="NodeId">The name of the node that holds the lock; null if it is unknown.</param>
/// <param name="Waiting">The number of callers waiting for the lock.</param>
public sealed record HeldLock(string Resource, string? NodeId, int Waiting);
