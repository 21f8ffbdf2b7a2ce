using Catga.Dispatch;

namespace Catga.Store;

/// <summary>
/// Reads and writes entries in a transaction. Inject this interface into a command handler that has
/// <see cref="TransactionalAttribute"/>.
/// </summary>
/// <remarks>
/// Transactions are serializable. A transaction sees the state as of its start, plus its own changes. If another
/// transaction changes data that this one has read, the handler runs again with the new state. The handler's outbox
/// messages and the reply that the inbox records are part of the same transaction.
/// </remarks>
[RequiresRegistration(typeof(IStoreTransaction), "AddReplicatedStore()")]
public interface IStoreTransaction : IStoreReader
{
    /// <summary>Adds an entry, or replaces the entry with the same key.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="key">The key; not empty.</param>
    /// <param name="value">The value. It is serialized immediately.</param>
    /// <exception cref="StoreException">The key, the value or the transaction is too large.</exception>
    /// <exception cref="InvalidOperationException">There is no transaction.</exception>
    void Put<T>(string key, T value);

    /// <summary>Deletes an entry, if it exists.</summary>
    /// <param name="key">The key; not empty.</param>
    /// <exception cref="InvalidOperationException">There is no transaction.</exception>
    void Delete(string key);
}

/// <summary>
/// Thrown when the store rejects a call that does not return a <see cref="CatgaResult{T}"/>. You do not need to catch
/// it in a <c>[Transactional]</c> handler: the handler's caller receives the error.
/// </summary>
/// <param name="error">The reason.</param>
public sealed class StoreException(CatgaError error) : Exception(error?.ToString())
{
    /// <summary>The reason.</summary>
    public CatgaError Error { get; } = error ?? throw new ArgumentNullException(nameof(error));
}
