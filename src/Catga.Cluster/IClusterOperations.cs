using Catga.Outbox;

namespace Catga.Cluster;

/// <summary>
/// Shows operators what happens in the cluster, and lets them repair it. It works on every node, and
/// <c>AddCatgaCluster</c> registers it.
/// </summary>
/// <remarks><see cref="IClusterMembership"/> adds and removes members.</remarks>
public interface IClusterOperations
{
    /// <summary>Asks a node for its status.</summary>
    /// <param name="nodeId">The name of the node, which can be this node.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>The status; or the reason why the node has not answered.</returns>
    ValueTask<CatgaResult<NodeStatus>> GetStatusAsync(string nodeId, CancellationToken cancellationToken = default);

    /// <summary>Asks the leader which locks of <see cref="IClusterLocks"/> are held.</summary>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>
    /// The locks, sorted by their names; <see cref="CatgaErrorCodes.Invalid"/> if the engine of this cluster has no
    /// locks; or the reason why the leader has not answered. After a change of leader, a lock is missing until its
    /// holder has reclaimed it.
    /// </returns>
    ValueTask<CatgaResult<IReadOnlyList<HeldLock>>> GetLocksAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Lets the leader publish a message of the outbox again that could not be delivered.
    /// <see cref="IOutboxDeadLetters.GetDeadAsync"/> finds these messages.
    /// </summary>
    /// <param name="messageId">The id of the message.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>The result of <see cref="IOutboxDeadLetters.ReplayAsync"/> on the leader.</returns>
    ValueTask<CatgaResult<Unit>> ReplayDeadLetterAsync(Guid messageId, CancellationToken cancellationToken = default);
}

/// <summary>What a node says about itself.</summary>
/// <param name="Role">The role of the node.</param>
/// <param name="Term">The current term; zero before the cluster is formed.</param>
/// <param name="CommitIndex">
/// The last log entry that the node knows to be committed. A node whose index is lower than that of the leader is
/// behind. Zero for an engine without a log.
/// </param>
public sealed record NodeStatus(ClusterRole Role, long Term, long CommitIndex);

/// <summary>A lock that is held.</summary>
/// <param name="Resource">What is locked.</param>
/// <param name="NodeId">The name of the node that holds the lock; null if it runs an older version of Catga.</param>
/// <param name="Waiting">The number of callers that wait for the lock.</param>
public sealed record HeldLock(string Resource, string? NodeId, int Waiting);
