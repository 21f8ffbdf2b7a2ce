namespace Catga.Cluster;

/// <summary>
/// A background task that runs once per key, distributed across the nodes. Register it with <c>AddSingletonTasks</c>.
/// </summary>
/// <remarks>
/// Catga resolves the task from a new service scope each time it starts. To load state before commands arrive,
/// implement <see cref="IStatefulKeyedTask"/>.
/// </remarks>
public interface IKeyedTask
{
    /// <summary>Performs the work for one key until canceled.</summary>
    /// <remarks>
    /// If the method throws an exception or returns, Catga restarts it after a backoff. Once the task for this key has
    /// started on another node, Catga rejects this instance's transactions, including those of the commands that it
    /// sends.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="fencingToken">
    /// A token that other systems can use to reject a former holder of the key. Later holders have greater tokens.
    /// </param>
    /// <param name="cancellationToken">
    /// Canceled when the key is removed, moved to another node or lost, or when this node stops.
    /// </param>
    /// <returns>
    /// A task that completes soon after cancellation. The key is not handed over until the task completes.
    /// </returns>
    Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken);
}
