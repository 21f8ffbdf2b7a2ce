using Catga.Raft.Hosting.Format;

namespace Catga.Store.State;

/// <summary>A state change. The leader writes it as one log entry, and every node applies it in log order.</summary>
internal closed record StoreCommand
{
    /// <summary>Reads one item of a list.</summary>
    protected delegate T ItemReader<T>(ref ByteReader reader);

    internal abstract StoreCommandKind Kind { get; }

    internal abstract void Write(ByteWriter writer);

    /// <summary>
    /// Changes the state. The result must be the same on every node, so this method uses only the command and the
    /// state, and it never throws.
    /// </summary>
    /// <returns>The result for the node that proposed the command, or a <see cref="CatgaError"/>.</returns>
    internal abstract object Apply(StoreStateBuilder update);

    protected static T[] ReadList<T>(ref ByteReader reader, int minBytesPerItem, ItemReader<T> readItem)
    {
        var items = new T[reader.Count(minBytesPerItem)];
        for (int i = 0; i < items.Length; i++)
            items[i] = readItem(ref reader);
        return items;
    }
}

/// <summary>
/// The first byte of an entry. Never use a number again for something else. The Raft node uses 0, and the cluster uses
/// the numbers below 16.
/// </summary>
internal enum StoreCommandKind : byte
{
    Commit = 16,
    OutboxClaim = 17,
    OutboxComplete = 18,
    OutboxFail = 19,
    OutboxReplay = 20,

    /// <summary>A transaction that also records the reply to a forwarded command.</summary>
    RecordedCommit = 21,

    /// <summary>A transaction that records several replies of the inbox.</summary>
    NestedCommit = 22,
}
