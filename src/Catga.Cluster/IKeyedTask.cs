namespace Catga.Cluster;

/// <summary>
/// A background task that runs once for each key, spread over the nodes. Register it with <c>AddSingletonTasks</c>.
/// </summary>
/// <remarks>Each start has its own scope of services, from which the task is created.</remarks>
public interface IKeyedTask
{
    /// <summary>Does the work of one key until it is cancelled.</summary>
    /// <remarks>
    /// If the method throws an exception or returns, it starts again after a backoff. Its transactions, and those of
    /// the commands that it sends, are refused once the task of the key has started on another node.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="fencingToken">
    /// A number with which other systems can refuse a former holder of the key. A later holder has a greater one.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancelled when the key is removed, moves to another node or is lost, and when this node stops.
    /// </param>
    /// <returns>A task that ends soon after the cancellation. The key is not handed over before that.</returns>
    Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken);
}
