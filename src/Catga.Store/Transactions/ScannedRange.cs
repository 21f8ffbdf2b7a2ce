using Catga.Raft.Hosting.Format;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>A range of keys that a transaction has scanned.</summary>
/// <param name="From">The first key of the range.</param>
/// <param name="Before">The first key after the range; null if the range has no end.</param>
/// <param name="Count">How many entries the range contained.</param>
internal sealed record ScannedRange(byte[] From, byte[]? Before, int Count)
{
    /// <summary>Whether the range still contains the same entries.</summary>
    /// <remarks>
    /// If no entry is newer than the state that the transaction has read, none was added or changed. If their
    /// number is also the same, none was deleted. The log therefore does not need a list of the entries.
    /// </remarks>
    internal bool IsUnchangedSince(long index, OrderedMap entries)
    {
        int count = 0;
        foreach (StoredRecord record in entries.Range(From, Before))
        {
            if (record.Version > index || ++count > Count)
                return false;
        }

        return count == Count;
    }

    internal bool Contains(byte[] key) => ByteKeyComparer.Instance.Compare(key, From) >= 0
        && (Before is null || ByteKeyComparer.Instance.Compare(key, Before) < 0);

    internal void Write(ByteWriter writer)
    {
        writer.Bytes(From);
        writer.OptionalBytes(Before);
        writer.Number(Count);
    }

    internal static ScannedRange Read(ref ByteReader reader)
    {
        byte[] from = reader.Bytes();
        byte[]? before = reader.OptionalBytes();
        long count = reader.Number();
        return count is >= 0 and <= int.MaxValue
            ? new ScannedRange(from, before, (int)count)
            : throw new InvalidDataException($"A range has {count} entries.");
    }
}
