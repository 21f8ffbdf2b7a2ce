namespace Catga.Cluster;

/// <summary>A keyed task that loads its state before it runs, and before commands can reach it.</summary>
/// <remarks>
/// Implement <see cref="IKeyedTask.RunAsync"/> only for background work, or to save the state when the task stops. By
/// default, that method waits until it is canceled.
/// </remarks>
public interface IStatefulKeyedTask : IKeyedTask
{
    /// <summary>Loads the state of one key. Commands for the key wait until this method completes.</summary>
    /// <remarks>
    /// Catga first stores the fencing token, so that no earlier instance can commit afterward. If the method throws an
    /// exception, Catga tries a new instance after a backoff. There is no time limit. Sending a command to the same key
    /// from this method throws an <see cref="InvalidOperationException"/>.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="fencingToken">The token of this instance. Later instances have greater ones, on any node.</param>
    /// <param name="cancellationToken">
    /// Canceled when the key is removed, paused, moved or lost, or when this node stops. Catga then doesn't call
    /// <see cref="IKeyedTask.RunAsync"/>.
    /// </param>
    /// <returns>A task that completes when the state is loaded. The key is not handed over before that.</returns>
    Task LoadAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken);

    /// <inheritdoc/>
    Task IKeyedTask.RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken) =>
        Task.Delay(Timeout.Infinite, cancellationToken);
}
