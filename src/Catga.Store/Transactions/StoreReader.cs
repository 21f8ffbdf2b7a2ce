using System.Diagnostics.CodeAnalysis;
using Catga.Cluster;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Reads entries from a state that does not change.</summary>
internal class StoreReader(StoreState state, IStoreSerializer serializer, StoreOptions options)
    : IStoreReader, IKeepsLocks
{
    public virtual TransactionLocks? Locks => Sender?.Locks;

    internal StoreState State { get; private protected set; } = state;

    /// <summary>The transaction of the handler that has sent the request; null if there is none.</summary>
    internal StoreTransaction? Sender { get; set; }

    private protected IStoreSerializer Serializer => serializer;

    private protected StoreOptions Options => options;

    public bool TryGet<T>(string key, [MaybeNullWhen(false)] out T value)
    {
        bool isFound = TryRead(StoreKeys.Of(key, options), out StoredRecord record);
        value = isFound ? serializer.Deserialize<T>(record.Value.Span) : default;
        return isFound;
    }

    public IReadOnlyList<StoreEntry<T>> Scan<T>(string prefix, int max = int.MaxValue, string? after = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        (byte[] from, byte[]? before) = StoreKeys.RangeOf(prefix, after);
        return
        [
            .. ReadRange(from, before, max).Select(record => new StoreEntry<T>(
                StoreKeys.Text(record.Key), serializer.Deserialize<T>(record.Value.Span), record.Version)),
        ];
    }

    private protected virtual bool TryRead(byte[] key, out StoredRecord record) =>
        State[StoreTable.Entries].TryGet(key, out record);

    private protected virtual IEnumerable<StoredRecord> ReadRange(byte[] from, byte[]? before, int max) =>
        State[StoreTable.Entries].Range(from, before).Take(max);
}
