namespace Catga.Cluster;

/// <summary>Lists the keys of an <see cref="IKeyedTask"/>, which can change while the application runs.</summary>
/// <remarks>Each call has its own scope of services, from which the source is created.</remarks>
public interface IKeySource
{
    /// <summary>Returns all keys that should run now.</summary>
    /// <remarks>
    /// Every node calls this after each <see cref="KeyedTaskOptions.RefreshInterval"/>, and before it takes keys. If
    /// the method throws an exception, the node keeps the last list.
    /// </remarks>
    /// <param name="cancellationToken">Cancelled after 30 seconds, and when the node stops.</param>
    /// <returns>The keys, in any order. Each has 1 to 200 characters, and is compared ordinally.</returns>
    Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken);
}
