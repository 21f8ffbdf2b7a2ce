using System.Text.Json;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Machine;

/// <summary>Finds the differences between the store and what one caller of <c>MirrorAsync</c> has received.</summary>
/// <remarks>
/// It remembers versions instead of an earlier state, which would keep all replaced values of the store in memory.
/// </remarks>
internal sealed class StoreMirror(byte[] prefix)
{
    private const int MaxChangedKeys = 10_000;

    private readonly Dictionary<byte[], long> _receivedVersions = new(ByteKeyComparer.Instance);

    // Null if all entries must be compared: at first, after a snapshot, and after too many changes.
    private HashSet<byte[]>? _changedKeys;

    internal ChangeSignal Changed { get; } = new();

    /// <summary>Records the changes of a log entry; null if they are not known.</summary>
    internal void Record(IReadOnlyList<(byte[] Key, byte[]? Value)>? changes)
    {
        bool isAffected = changes is null;
        foreach ((byte[] key, _) in changes ?? [])
        {
            if (!IncludesKey(key))
                continue;

            isAffected = true;
            _changedKeys?.Add(key);
        }

        if (changes is null || _changedKeys?.Count > MaxChangedKeys)
            _changedKeys = null;
        if (isAffected)
            Changed.Fire();
    }

    /// <summary>Returns the keys that have changed since the last call; null if any key may have changed.</summary>
    internal HashSet<byte[]>? TakeChangedKeys()
    {
        HashSet<byte[]>? keys = _changedKeys;
        _changedKeys = new(ByteKeyComparer.Instance);
        return keys;
    }

    /// <summary>Returns the changes that lead to a state, in key order, and counts them as received.</summary>
    internal List<StoreChange<T>> Compare<T>(StoreState state, HashSet<byte[]>? keys, IStoreSerializer serializer)
    {
        OrderedMap entries = state[StoreTable.Entries];
        IEnumerable<byte[]> candidates = keys ?? entries.Prefix(prefix)
            .Select(record => record.Key.ToArray())
            .Where(IncludesKey)
            .Union(_receivedVersions.Keys, ByteKeyComparer.Instance);
        byte[][] sorted = [.. candidates.Order(ByteKeyComparer.Instance)];
        List<StoreChange<T>> changes = [];
        foreach (byte[] key in sorted)
        {
            if (!entries.TryGet(key, out StoredRecord record))
            {
                if (_receivedVersions.Remove(key))
                    changes.Add(new(StoreKeys.Text(key), default, IsDeleted: true, state.Counters.Index));
            }
            else if (_receivedVersions.GetValueOrDefault(key) != record.Version)
            {
                _receivedVersions[key] = record.Version;
                changes.Add(Read<T>(StoreKeys.Text(key), record, serializer));
            }
        }

        return changes;
    }

    private static StoreChange<T> Read<T>(string key, StoredRecord record, IStoreSerializer serializer)
    {
        try
        {
            return new(key, serializer.Deserialize<T>(record.Value.Span), IsDeleted: false, record.Version);
        }
        catch (JsonException failure)
        {
            throw new JsonException($"The entry '{key}' is not a {typeof(T).Name}. Replace or delete it.", failure);
        }
    }

    private bool IncludesKey(byte[] key) => key.AsSpan().StartsWith(prefix) && !StoreKeys.IsHidden(key, prefix);
}
