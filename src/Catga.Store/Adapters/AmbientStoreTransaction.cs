using System.Diagnostics.CodeAnalysis;
using Catga.Cluster;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>
/// The <see cref="IStoreTransaction"/> and <see cref="IStoreReader"/> that handlers take in their constructors. It
/// passes all calls to the transaction of the running handler.
/// </summary>
internal sealed class AmbientStoreTransaction(CommandScope commands) : IStoreTransaction
{
    /// <summary>
    /// The state that the running handler reads; null if there is none. A value applies until the async method that has
    /// set it returns.
    /// </summary>
    internal IStoreReader? Reader
    {
        get => commands.Context.Transaction as IStoreReader;
        set => commands.Context = commands.Context with { Transaction = value };
    }

    /// <summary>The transaction of the running handler; null if there is none.</summary>
    internal StoreTransaction? Transaction => Reader as StoreTransaction;

    /// <summary>The transaction of the running handler, or that of the sender of the running query.</summary>
    internal StoreTransaction? Enclosing => Transaction ?? (Reader as StoreReader)?.Sender;

    private IStoreReader RequiredReader => Reader ?? throw new InvalidOperationException(
        "This handler cannot read from the store. Add [Transactional] to a command handler, or [LinearizableRead], "
        + "[LeaseRead] or [LocalRead] to a query handler. Other code must use IReplicatedStore.");

    private StoreTransaction RequiredTransaction => Transaction ?? throw new InvalidOperationException(
        "This handler has no transaction. Add [Transactional] to it, or use IReplicatedStore.TransactAsync.");

    public bool TryGet<T>(string key, [MaybeNullWhen(false)] out T value) => RequiredReader.TryGet(key, out value);

    public IReadOnlyList<StoreEntry<T>> Scan<T>(string prefix, int max = int.MaxValue, string? after = null) =>
        RequiredReader.Scan<T>(prefix, max, after);

    public void Put<T>(string key, T value) => RequiredTransaction.Put(key, value);

    public void Delete(string key) => RequiredTransaction.Delete(key);
}
