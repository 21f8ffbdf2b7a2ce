namespace Catga.Cluster;

/// <summary>
/// Lets operators drain nodes and control the keys of keyed tasks, from any node. <c>AddCatgaCluster</c> registers this
/// service. Each call is idempotent.
/// </summary>
public interface IClusterControl
{
    /// <summary>
    /// Moves a node's keys and leadership to other nodes. The node takes neither until it is resumed or restarted. It
    /// still serves requests, votes, and runs queued work.
    /// </summary>
    /// <remarks>If you drain the last two nodes at the same time, both calls can fail.</remarks>
    /// <param name="nodeId">The name of the node, which can be this node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the drain.</param>
    /// <returns>A success, or <see cref="CatgaErrorCodes.Conflict"/> if no other node could take over.</returns>
    ValueTask<CatgaResult<Unit>> DrainNodeAsync(string nodeId, CancellationToken cancellationToken = default);

    /// <summary>Lets a node lead and take keys again, including keys that have failed on it.</summary>
    /// <param name="nodeId">The name of the node, which can be this node.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>A success, or an error that explains why the node did not respond.</returns>
    ValueTask<CatgaResult<Unit>> ResumeNodeAsync(string nodeId, CancellationToken cancellationToken = default);

    /// <summary>
    /// Moves a key to a node. It stays there until it is moved again or keeps failing, or until the node stops or is
    /// drained.
    /// </summary>
    /// <param name="task">The name of the keyed task, which is its class name by default.</param>
    /// <param name="key">The key.</param>
    /// <param name="nodeId">The name of the node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the move.</param>
    /// <returns>
    /// A success when the node has the key; <see cref="CatgaErrorCodes.NotFound"/> for an unknown task, key or node; or
    /// <see cref="CatgaErrorCodes.Conflict"/> if the node is drained.
    /// </returns>
    ValueTask<CatgaResult<Unit>> MoveKeyAsync(
        string task, string key, string nodeId, CancellationToken cancellationToken = default);

    /// <summary>Cancels a key's task, and keeps every node from starting it until the key is resumed.</summary>
    /// <remarks>
    /// Catga stores the pause in your database or the replicated store. Without either, it ends when all nodes stop.
    /// </remarks>
    /// <param name="task">The name of the keyed task, which is its class name by default.</param>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the change.</param>
    /// <returns>A success, or <see cref="CatgaErrorCodes.NotFound"/> if no node has the key.</returns>
    ValueTask<CatgaResult<Unit>> PauseKeyAsync(string task, string key, CancellationToken cancellationToken = default);

    /// <summary>Starts the task of a paused key again.</summary>
    /// <inheritdoc cref="PauseKeyAsync" path="/param|/returns"/>
    ValueTask<CatgaResult<Unit>> ResumeKeyAsync(string task, string key, CancellationToken cancellationToken = default);
}
