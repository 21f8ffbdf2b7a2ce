using Catga.Dispatch;

namespace Catga.Store;

/// <summary>
/// Provides access to the replicated store outside handlers, such as in hosted services, endpoints and tools.
/// </summary>
[RequiresRegistration(typeof(IReplicatedStore), "AddReplicatedStore()")]
public interface IReplicatedStore
{
    /// <summary>Gets the current state of the store for reading.</summary>
    /// <param name="consistency">How recent the state must be.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The state, or an error if no quorum confirms that it is recent: <c>catga.no_leader</c>, <c>catga.state_lost</c>
    /// or <see cref="CatgaErrorCodes.Unavailable"/>.
    /// </returns>
    ValueTask<CatgaResult<IStoreReader>> ReadAsync(
        ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default);

    /// <summary>Runs a transaction on the leader, and retries it if it conflicts with another transaction.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="work">
    /// The delegate that reads and writes entries. It can be called several times, so it should have no side effects
    /// outside the transaction. If it returns an error or throws an exception, the transaction is rolled back.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the wait. If the transaction is not in the log yet, the call throws an
    /// <see cref="OperationCanceledException"/> and writes nothing. Otherwise, the result is
    /// <c>catga.outcome_unknown</c>.
    /// </param>
    /// <returns>
    /// The result of <paramref name="work"/>, or an error. With <c>catga.outcome_unknown</c>, the transaction may have
    /// been committed. With all other errors, nothing was written: <c>catga.not_leader</c>, <c>catga.no_leader</c>,
    /// <c>catga.state_lost</c>, <c>catga.too_large</c>, <see cref="CatgaErrorCodes.Conflict"/> after too many
    /// conflicts, and <see cref="CatgaErrorCodes.Unavailable"/> when the store is full or the cluster is overloaded.
    /// </returns>
    ValueTask<CatgaResult<T>> TransactAsync<T>(
        Func<IStoreTransaction, CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Watches the entries whose keys start with a prefix. The stream yields the existing entries first, and then every
    /// change in the order in which this node applies it.
    /// </summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="prefix">The prefix; empty to watch all entries.</param>
    /// <param name="cancellationToken">Stops the watch.</param>
    /// <returns>A stream that does not end.</returns>
    /// <exception cref="WatchLostException">Thrown by the stream if it has missed changes.</exception>
    IAsyncEnumerable<StoreChange<T>> WatchAsync<T>(string prefix, CancellationToken cancellationToken = default);

    /// <summary>Streams the changes that keep a copy of the entries with a prefix current, on any node.</summary>
    /// <remarks>
    /// The first batch waits for a leader. It contains all entries, is as recent as a linearizable read, and can be
    /// empty. Each later batch contains the differences since the previous one, including deletions, and never a part
    /// of a transaction. A slow reader skips intermediate values, and is never disconnected.
    /// </remarks>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="prefix">The prefix; empty for all entries.</param>
    /// <param name="cancellationToken">Stops the stream.</param>
    /// <returns>
    /// A stream that does not end. A batch is sorted by key, and has each key at most once. The version of a deletion
    /// is the log index of its batch.
    /// </returns>
    IAsyncEnumerable<IReadOnlyList<StoreChange<T>>> MirrorAsync<T>(
        string prefix, CancellationToken cancellationToken = default);

    /// <summary>
    /// Writes a backup of the entire state. You can call this method on any node, and the store remains available
    /// during the backup. To create a new cluster from a backup, use <c>StoreRecovery.Restore</c>.
    /// </summary>
    /// <param name="destination">The destination stream. Catga writes to it synchronously on another thread.</param>
    /// <param name="cancellationToken">Cancels the wait for an up-to-date state.</param>
    /// <returns>
    /// The log index of the last entry in the backup, or an error if no quorum confirms that the state is recent.
    /// </returns>
    ValueTask<CatgaResult<long>> BackUpAsync(Stream destination, CancellationToken cancellationToken = default);
}

/// <summary>A change to an entry.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="Key">The key.</param>
/// <param name="Value">The new value; the default value if the entry was deleted.</param>
/// <param name="IsDeleted">Whether the entry was deleted.</param>
/// <param name="Version">The log index of the change. All changes of a transaction have the same index.</param>
public sealed record StoreChange<T>(string Key, T? Value, bool IsDeleted, long Version);

/// <summary>
/// Thrown when a <see cref="IReplicatedStore.WatchAsync"/> stream has missed changes, because the reader was too slow
/// or this node loaded a snapshot. Call the method again to get the current entries. They do not include
/// deletions, so use <see cref="IReplicatedStore.MirrorAsync"/> to maintain a copy.
/// </summary>
public sealed class WatchLostException()
    : Exception("The watcher missed some changes to the store. Call WatchAsync again to get the current entries.");
