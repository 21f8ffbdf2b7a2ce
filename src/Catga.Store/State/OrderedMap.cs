using System.Collections.Immutable;

namespace Catga.Store.State;

/// <summary>
/// Records in the order of their keys. A map never changes: <see cref="Put"/> and <c>Remove</c> return a new
/// map, which shares most of its memory with the old one. <paramref name="cost"/> is the memory that the records
/// use, in bytes.
/// </summary>
/// <remarks>
/// An <c>ImmutableSortedDictionary</c> cannot begin in the middle, as <see cref="Range"/> does. If
/// <paramref name="isIndex"/> is true, the map has the records of another one in the order of their versions. It shares
/// their memory, and cannot be searched by key.
/// </remarks>
internal sealed class OrderedMap(ImmutableList<StoredRecord> records, long cost, bool isIndex = false)
{
    private readonly IComparer<StoredRecord> _order = isIndex ? VersionComparer.Instance : KeyComparer.Instance;

    internal static OrderedMap Empty { get; } = new([], cost: 0);

    internal static OrderedMap EmptyIndex { get; } = new([], cost: 0, isIndex: true);

    internal bool IsIndex => isIndex;

    /// <summary>All records. To read them this way is much faster than <see cref="Range"/>.</summary>
    internal ImmutableList<StoredRecord> All => records;

    internal int Count => records.Count;

    internal long Cost => cost;

    internal bool TryGet(ReadOnlySpan<byte> key, out StoredRecord record)
    {
        int index = IndexOf(key);
        record = index >= 0 ? records[index] : default;
        return index >= 0;
    }

    internal bool Contains(ReadOnlySpan<byte> key) => IndexOf(key) >= 0;

    /// <summary>Adds records, or replaces those with the same keys. One call is much faster than many.</summary>
    internal OrderedMap Put(params IEnumerable<StoredRecord> added)
    {
        ImmutableList<StoredRecord>.Builder builder = records.ToBuilder();
        long newCost = cost;
        foreach (StoredRecord record in added)
        {
            int index = builder.BinarySearch(record, _order);
            newCost += CostOf(record);
            if (index < 0)
            {
                builder.Insert(~index, record);
                continue;
            }

            newCost -= CostOf(builder[index]);
            builder[index] = record;
        }

        return new OrderedMap(builder.ToImmutable(), newCost, isIndex);
    }

    /// <summary>Removes a record. Returns the same map if there is no record with this key.</summary>
    internal OrderedMap Remove(ReadOnlySpan<byte> key) => Remove(new StoredRecord(key, value: [], version: 0));

    internal OrderedMap Remove(StoredRecord record)
    {
        int index = records.BinarySearch(record, _order);
        return index >= 0 ? new OrderedMap(records.RemoveAt(index), cost - CostOf(records[index]), isIndex) : this;
    }

    /// <summary>Reads the records in a range of keys.</summary>
    /// <param name="from">The first key of the range; empty to start with the first record.</param>
    /// <param name="before">The first key after the range; null to read all remaining records.</param>
    internal IEnumerable<StoredRecord> Range(byte[] from, byte[]? before = null)
    {
        int index = IndexOf(from);
        for (index = index >= 0 ? index : ~index; index < records.Count; index++)
        {
            StoredRecord record = records[index];
            if (before is not null && record.Key.SequenceCompareTo(before) >= 0)
                yield break;
            yield return record;
        }
    }

    /// <summary>Reads the records whose keys start with a prefix.</summary>
    internal IEnumerable<StoredRecord> Prefix(byte[] prefix) => Range(prefix, ByteKeyComparer.AfterPrefix(prefix));

    /// <summary>Returns the record with the lowest key; null if the map is empty.</summary>
    internal StoredRecord? First() => records.IsEmpty ? null : records[0];

    // All nodes must agree on the cost, and earlier releases keep a separate record with the version and the key.
    private int CostOf(StoredRecord record) =>
        isIndex ? StoredRecord.CostOf(record.Key, value: []) + sizeof(long) : record.Cost;

    private int IndexOf(ReadOnlySpan<byte> key) =>
        records.BinarySearch(new StoredRecord(key, value: [], version: 0), KeyComparer.Instance);

    private sealed class KeyComparer : IComparer<StoredRecord>
    {
        internal static KeyComparer Instance { get; } = new();

        public int Compare(StoredRecord x, StoredRecord y) => x.Key.SequenceCompareTo(y.Key);
    }

    private sealed class VersionComparer : IComparer<StoredRecord>
    {
        internal static VersionComparer Instance { get; } = new();

        public int Compare(StoredRecord x, StoredRecord y) => x.Version.CompareTo(y.Version);
    }
}
