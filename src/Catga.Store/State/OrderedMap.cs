using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Catga.Store.State;

/// <summary>
/// Records in the order of their keys. A map never changes: <see cref="Put"/> and <c>Remove</c> return a new map, which
/// shares most of its memory with the old one.
/// </summary>
/// <remarks>An <c>ImmutableSortedDictionary</c> cannot begin in the middle, as <see cref="Range"/> does.</remarks>
internal sealed class OrderedMap
{
    // A node of the list takes 48 bytes, so each one holds a page of records. No page is empty.
    private const int MaxPageSize = 32;

    private readonly ImmutableList<StoredRecord[]> _pages;
    private readonly RecordOrder _order;

    private OrderedMap(ImmutableList<StoredRecord[]> pages, RecordOrder order, int count, long cost) =>
        (_pages, _order, Count, Cost) = (pages, order, count, cost);

    internal static OrderedMap Empty { get; } = new([], new(isByVersion: false), count: 0, cost: 0);

    internal static OrderedMap EmptyIndex { get; } = new([], new(isByVersion: true), count: 0, cost: 0);

    /// <summary>
    /// Whether the map has the records of another one in the order of their versions. It shares their memory, and
    /// cannot be searched by key.
    /// </summary>
    internal bool IsIndex => _order.IsByVersion;

    internal IEnumerable<StoredRecord> All => _pages.SelectMany(static page => page);

    internal int Count { get; }

    /// <summary>The memory that the records use, in bytes.</summary>
    internal long Cost { get; }

    /// <summary>Returns a map of the same kind with other records, which are already in its order.</summary>
    internal OrderedMap ReplaceAll(IEnumerable<StoredRecord> sorted)
    {
        ImmutableList<StoredRecord[]> pages = [.. sorted.Chunk(MaxPageSize)];
        return new(pages, _order, pages.Sum(page => page.Length), pages.Sum(page => page.Sum(CostOf)));
    }

    internal bool TryGet(ReadOnlySpan<byte> key, out StoredRecord record)
    {
        (int page, int index) = Find(ProbeOf(key));
        record = index >= 0 ? _pages[page][index] : default;
        return index >= 0;
    }

    internal bool Contains(ReadOnlySpan<byte> key) => TryGet(key, out _);

    /// <summary>Adds records, or replaces those with the same keys.</summary>
    internal OrderedMap Put(params IEnumerable<StoredRecord> added)
    {
        // A builder copies each node of the list once, however many records change it. In the same way, a page stays
        // open while the next record belongs to it.
        ImmutableList<StoredRecord[]>.Builder pages = _pages.ToBuilder();
        int count = Count;
        long cost = Cost;
        List<StoredRecord> open = new(MaxPageSize + 1);
        int page = 0;
        StoredRecord[] probe = new StoredRecord[1];
        foreach (StoredRecord record in added)
        {
            probe[0] = record;
            if (open.Count > 0 && PageOf(pages.BinarySearch(probe, _order)) != page)
                Close(pages, page, open);
            if (open.Count == 0 && pages.Count > 0)
            {
                page = PageOf(pages.BinarySearch(probe, _order));
                open.AddRange(pages[page]);
            }

            int index = open.BinarySearch(record, _order);
            cost += CostOf(record) - (index >= 0 ? CostOf(open[index]) : 0);
            count += index >= 0 ? 0 : 1;
            if (index >= 0)
                open[index] = record;
            else
                open.Insert(~index, record);
            if (open.Count > MaxPageSize)
                Close(pages, page, open);
        }

        if (open.Count > 0)
            Close(pages, page, open);
        return new(pages.ToImmutable(), _order, count, cost);
    }

    /// <summary>Removes a record. Returns the same map if there is no record with this key.</summary>
    internal OrderedMap Remove(ReadOnlySpan<byte> key) => Remove(ProbeOf(key));

    internal OrderedMap Remove(StoredRecord record)
    {
        (int page, int index) = Find(record);
        if (index < 0)
            return this;

        StoredRecord[] old = _pages[page];
        ImmutableList<StoredRecord[]> pages = old.Length == 1
            ? _pages.RemoveAt(page)
            : _pages.SetItem(page, [.. old.AsSpan(0, index), .. old.AsSpan(index + 1)]);
        return new(pages, _order, Count - 1, Cost - CostOf(old[index]));
    }

    /// <summary>Reads the records in a range of keys.</summary>
    /// <param name="from">The first key of the range; empty to start with the first record.</param>
    /// <param name="before">The first key after the range; null to read all remaining records.</param>
    internal IEnumerable<StoredRecord> Range(byte[] from, byte[]? before = null)
    {
        (int page, int index) = Find(ProbeOf(from));
        for (index = index >= 0 ? index : ~index; page < _pages.Count; page++, index = 0)
        {
            for (StoredRecord[] records = _pages[page]; index < records.Length; index++)
            {
                if (before is not null && records[index].Key.SequenceCompareTo(before) >= 0)
                    yield break;
                yield return records[index];
            }
        }
    }

    /// <summary>Reads the records whose keys start with a prefix.</summary>
    internal IEnumerable<StoredRecord> Prefix(byte[] prefix) => Range(prefix, ByteKeyComparer.AfterPrefix(prefix));

    /// <summary>Returns the first record; null if the map is empty.</summary>
    internal StoredRecord? First() => _pages.IsEmpty ? null : _pages[0][0];

    private static StoredRecord ProbeOf(ReadOnlySpan<byte> key) => new(key, value: [], version: 0);

    private static int PageOf(int searchResult) => searchResult >= 0 ? searchResult : int.Max(~searchResult - 1, 0);

    /// <summary>Replaces a page with the open one, in two halves if it is too large.</summary>
    private static void Close(ImmutableList<StoredRecord[]>.Builder pages, int page, List<StoredRecord> open)
    {
        ReadOnlySpan<StoredRecord> records = CollectionsMarshal.AsSpan(open);
        int kept = records.Length <= MaxPageSize ? records.Length : MaxPageSize / 2;
        if (pages.Count == 0)
            pages.Add([.. records[..kept]]);
        else
            pages[page] = [.. records[..kept]];
        if (kept < records.Length)
            pages.Insert(page + 1, [.. records[kept..]]);
        open.Clear();
    }

    // Stored logs must replay with the same results, so an index entry always costs a record of its version and key.
    private long CostOf(StoredRecord record) =>
        IsIndex ? StoredRecord.CostOf(record.Key, value: []) + sizeof(long) : record.Cost;

    /// <summary>Returns a record's page and its index there, or the complement of the index where it belongs.</summary>
    private (int Page, int Index) Find(StoredRecord record)
    {
        int page = PageOf(_pages.BinarySearch([record], _order));
        return (page, _pages.IsEmpty ? ~0 : Array.BinarySearch(_pages[page], record, _order));
    }

    private sealed class RecordOrder(bool isByVersion) : IComparer<StoredRecord>, IComparer<StoredRecord[]>
    {
        internal bool IsByVersion => isByVersion;

        public int Compare(StoredRecord x, StoredRecord y) =>
            isByVersion && x.Version != y.Version ? x.Version.CompareTo(y.Version) : x.Key.SequenceCompareTo(y.Key);

        public int Compare(StoredRecord[]? x, StoredRecord[]? y) => Compare(x![0], y![0]);
    }
}
