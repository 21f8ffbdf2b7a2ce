using System.Buffers.Binary;
using Catga.Raft.Hosting.Format;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>Reads entries from the segments. It does not see later writes, so use it only once.</summary>
internal sealed class RecordReader
{
    /// <summary>The size of the number before each record, which is the length of the record.</summary>
    public const int LengthBytes = sizeof(int);

    private const int WindowBytes = 32 * 1024;

    private readonly byte[] _window = new byte[WindowBytes];
    private Segment? _segment;
    private long _windowStart;
    private int _windowLength;
    private long _checkedSector = -1;

    public LogEntry Read(Segment segment, RecordLocation location, LogIndex index)
    {
        if (segment != _segment)
        {
            _segment = segment;
            _windowLength = 0;
            _checkedSector = -1;
        }

        Span<byte> length = stackalloc byte[LengthBytes];
        long start = Copy(location.Offset, length);
        byte[] bytes = new byte[BinaryPrimitives.ReadInt32LittleEndian(length)];
        Copy(start, bytes);
        try
        {
            ByteReader record = new(bytes);
            if (record.Byte() == (byte)RecordKind.Entry && record.Entry() is var entry && entry.Index == index
                && entry.Term == location.Term)
            {
                return entry;
            }

            throw new InvalidDataException($"The record does not contain entry {index}.");
        }
        catch (InvalidDataException exception)
        {
            throw new NodeStorageException(exception.Message, segment.Name, location.Offset);
        }
    }

    // Copies content and skips the sector headers. Returns the offset of the next byte.
    private long Copy(long offset, Span<byte> target)
    {
        while (target.Length > 0)
        {
            int within = (int)(offset % Sector.Bytes);
            if (within == 0)
                offset += within = Sector.HeaderBytes;
            ReadOnlySpan<byte> sector = CheckedSector(offset - within);
            int part = Math.Min(Sector.Bytes - within, target.Length);
            sector.Slice(within, part).CopyTo(target);
            target = target[part..];
            offset += part;
        }

        return offset;
    }

    private ReadOnlySpan<byte> CheckedSector(long at)
    {
        if (at < _windowStart || at + Sector.Bytes > _windowStart + _windowLength)
            (_windowStart, _windowLength) = (at, _segment!.File.Read(at, _window));

        ReadOnlySpan<byte> sector = at + Sector.Bytes <= _windowStart + _windowLength
            ? _window.AsSpan((int)(at - _windowStart), Sector.Bytes)
            : throw new NodeStorageException("The file is too short: durable data is missing.", _segment!.Name, at);
        if (at != _checkedSector && !Sector.TryRead(sector, _segment!.Number, at, out _))
            throw new NodeStorageException("The sector's checksum is wrong.", _segment.Name, at);

        _checkedSector = at;
        return sector;
    }
}

/// <summary>The kind of a record, which is its first byte. A number is never used again for another meaning.</summary>
internal enum RecordKind : byte
{
    /// <summary>Term and vote.</summary>
    Vote = 1,

    /// <summary>An entry at the end of the log.</summary>
    Entry = 2,

    /// <summary>The log ends before this index. The term is that of the entry before it.</summary>
    Truncation = 3,

    /// <summary>The log is empty and continues after this index and term, because a snapshot was installed.</summary>
    Bootstrap = 4,

    /// <summary>The last record of a segment. The log continues in the segment with this number.</summary>
    Successor = 5,

    /// <summary>The log is committed at least up to this index.</summary>
    Commit = 6,
}
