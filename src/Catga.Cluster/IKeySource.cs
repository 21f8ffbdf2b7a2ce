namespace Catga.Cluster;

/// <summary>
/// Provides the keys for an <see cref="IKeyedTask"/>. The keys can change while the application runs.
/// </summary>
/// <remarks>Catga resolves the source from a new service scope for each call.</remarks>
public interface IKeySource
{
    /// <summary>Returns all keys that should run now.</summary>
    /// <remarks>
    /// Every node calls this method once per <see cref="KeyedTaskOptions.RefreshInterval"/>, and before it acquires
    /// keys. If the method throws an exception, the node keeps the previous list.
    /// </remarks>
    /// <param name="cancellationToken">Canceled after 30 seconds or when the node stops.</param>
    /// <returns>
    /// The keys, in any order. Each key must be 1 to 200 characters long. Keys are compared ordinally.
    /// </returns>
    Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken);
}
