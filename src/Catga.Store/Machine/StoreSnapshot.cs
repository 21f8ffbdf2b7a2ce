using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Format;
using Catga.Store.State;

namespace Catga.Store.Machine;

/// <summary>Writes and reads a state. The same state has the same bytes on every node.</summary>
internal sealed class StoreSnapshot(StoreState state) : IStateSnapshot
{
    private const byte FirstVersion = 1;

    // An index has several records with one log index. A node that reads only the first version would damage it.
    private const byte Version = 2;
    private const int BufferBytes = 64 * 1024;

    // A snapshot starts and ends with this text.
    private static ReadOnlySpan<byte> MagicBytes => "catga-store"u8;

    public void WriteTo(Stream destination)
    {
        ByteWriter writer = new();
        writer.Raw(MagicBytes);
        writer.Byte(state.Tables.Any(RepeatsLogIndex) ? Version : FirstVersion);
        writer.Number(state.Counters.Index);
        writer.Number(state.Counters.Time);
        writer.Number(state.Counters.Term);
        writer.Number(state.Counters.RelayToken);
        writer.Number(state.Counters.Position);
        writer.Number(state.Counters.Published);
        StoreTable[] tables = Enum.GetValues<StoreTable>();
        writer.Number(tables.Length);
        foreach (StoreTable table in tables)
        {
            writer.Byte((byte)table);
            writer.Number(state[table].Count);
            foreach (StoredRecord record in state[table].All)
            {
                writer.Bytes(state[table].IsIndex
                    ? new StoredRecord(TableKeys.Of(record.Version), record.Key, record.Version).Bytes
                    : record.Bytes);
                if (writer.Length >= BufferBytes)
                    Flush(writer, destination);
            }
        }

        writer.Raw(MagicBytes);
        Flush(writer, destination);
    }

    public void Dispose()
    {
    }

    /// <summary>Reads a snapshot.</summary>
    /// <param name="content">The snapshot.</param>
    /// <param name="former">
    /// The state that the snapshot replaces. Both use the same memory for equal records, because a large store does not
    /// fit into the memory twice.
    /// </param>
    /// <returns>
    /// The state. It is empty if the stream is empty, or if a cluster without a store has written the snapshot.
    /// </returns>
    /// <exception cref="InvalidDataException">The snapshot is damaged, or this version cannot read it.</exception>
    /// <exception cref="EndOfStreamException">The snapshot is incomplete.</exception>
    internal static StoreState Read(Stream content, StoreState former)
    {
        using BufferedStream buffered = new(content, BufferBytes);
        using BinaryReader reader = new(buffered);
        byte[] start = reader.ReadBytes(MagicBytes.Length);
        if (start is [])
            return StoreState.Empty;

        CheckMagicBytes(start);
        if (reader.ReadByte() is not (FirstVersion or Version) and var version)
            throw new InvalidDataException($"The snapshot has version {version}, but this node reads {Version}.");

        StoreCounters counters = new()
        {
            Index = reader.Read7BitEncodedInt64(),
            Time = reader.Read7BitEncodedInt64(),
            Term = reader.Read7BitEncodedInt64(),
            RelayToken = reader.Read7BitEncodedInt64(),
            Position = reader.Read7BitEncodedInt64(),
            Published = reader.Read7BitEncodedInt64(),
        };
        OrderedMap[] tables = [.. StoreState.Empty.Tables];
        for (long left = reader.Read7BitEncodedInt64(); left > 0; left--)
        {
            byte table = reader.ReadByte();
            if (table >= tables.Length)
                throw new InvalidDataException($"This version does not support snapshot table {table}.");
            tables[table] = tables[table].IsIndex
                ? tables[table].ReplaceAll(ReadRecords(reader).Select(entry => FindIndexed(entry, tables[table - 1])))
                : ReadTable(reader, former.Tables[table]);
        }

        CheckMagicBytes(reader.ReadBytes(MagicBytes.Length));
        return new StoreState(counters, tables);
    }

    private static bool RepeatsLogIndex(OrderedMap table) =>
        table.IsIndex && table.All.Zip(table.All.Skip(1)).Any(pair => pair.First.Version == pair.Second.Version);

    private static OrderedMap ReadTable(BinaryReader reader, OrderedMap former)
    {
        using FormerRecords formerRecords = new(former);
        return OrderedMap.Empty.ReplaceAll(ReadRecords(reader).Select(formerRecords.Find));
    }

    // A snapshot has a record for each entry of an index. Its value is a key of the previous table.
    private static StoredRecord FindIndexed(StoredRecord entry, OrderedMap table) =>
        table.TryGet(entry.Value.Span, out StoredRecord record) && record.Version == entry.Version
            ? record
            : throw new InvalidDataException("The snapshot is damaged: an index refers to a missing record.");

    private static IEnumerable<StoredRecord> ReadRecords(BinaryReader reader)
    {
        for (long left = reader.Read7BitEncodedInt64(); left > 0; left--)
        {
            long length = reader.Read7BitEncodedInt64();
            byte[] bytes = length is >= 0 and < int.MaxValue / 2 ? reader.ReadBytes((int)length) : [];
            if (bytes.Length != length || !StoredRecord.IsWellFormed(bytes))
                throw new InvalidDataException($"The snapshot is damaged: a record of {length} bytes is invalid.");

            yield return new StoredRecord(bytes);
        }
    }

    private static void CheckMagicBytes(ReadOnlySpan<byte> magic)
    {
        if (!magic.SequenceEqual(MagicBytes))
            throw new InvalidDataException("The snapshot is damaged, or was written by another program.");
    }

    private static void Flush(ByteWriter writer, Stream destination)
    {
        destination.Write(writer.Written.Span);
        writer.Clear();
    }

    /// <summary>Finds records of the former state. They must be asked for in the order of their keys.</summary>
    private sealed class FormerRecords(OrderedMap former) : IDisposable
    {
        private readonly IEnumerator<StoredRecord> _next = former.All.GetEnumerator();
        private StoredRecord? _current;

        /// <summary>Returns the equal record of the former state, or else the given one.</summary>
        public StoredRecord Find(StoredRecord record)
        {
            while (_current is not { } current || current.Key.SequenceCompareTo(record.Key) < 0)
            {
                if (!_next.MoveNext())
                    return record;
                _current = _next.Current;
            }

            return _current.Value.Bytes.AsSpan().SequenceEqual(record.Bytes) ? _current.Value : record;
        }

        public void Dispose() => _next.Dispose();
    }
}
