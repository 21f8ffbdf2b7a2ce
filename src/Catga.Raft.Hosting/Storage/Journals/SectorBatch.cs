using System.Buffers.Binary;
using Catga.Raft.Hosting.Format;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>Collects records for one write and one sync, and divides them into sectors.</summary>
internal sealed class SectorBatch
{
    private readonly ByteWriter _record = new();
    private byte[] _buffer = new byte[16 * 1024];
    private int _length;
    private long _writtenBytes;
    private ulong _number;
    private long _segment;
    private long _start;

    /// <summary>True if there is nothing to make durable.</summary>
    public bool IsEmpty => _length == 0 && _writtenBytes == 0;

    /// <summary>The offset at which the batch begins in its segment.</summary>
    public long Start => _start;

    public ulong Number => _number;

    /// <summary>The number of bytes that have not been written yet.</summary>
    public int BufferedBytes => _length;

    /// <summary>The offset of the first byte that has not been written yet.</summary>
    public long WriteOffset => _start + _writtenBytes;

    /// <summary>The offset at which the last sector ends, if nothing is added.</summary>
    public long EndOffset => WriteOffset + RoundUp(_length);

    /// <summary>The offset of the next byte.</summary>
    public long Position => WriteOffset + _length + (_length % Sector.Bytes == 0 ? Sector.HeaderBytes : 0);

    public void Begin(ulong number, long segment, long start)
    {
        _number = number;
        _segment = segment;
        _start = start;
        _length = 0;
        _writtenBytes = 0;
    }

    /// <summary>Begins a record. Write its fields to the result, and then call <see cref="EndRecord"/>.</summary>
    public ByteWriter BeginRecord(RecordKind kind)
    {
        _record.Clear();
        _record.Byte((byte)kind);
        return _record;
    }

    /// <summary>Adds the record, after its length in four bytes.</summary>
    public void EndRecord()
    {
        Span<byte> length = stackalloc byte[RecordReader.LengthBytes];
        BinaryPrimitives.WriteInt32LittleEndian(length, _record.Length);
        Append(length);
        Append(_record.Written.Span);
    }

    /// <summary>Completes all sectors except the last one, which marks the end of the batch.</summary>
    public ReadOnlySpan<byte> SealAllButLast() => Seal((RoundUp(_length) / Sector.Bytes) - 1, isWhole: false);

    /// <summary>Removes the sectors that <see cref="SealAllButLast"/> returned, after they have been written.</summary>
    public void WrittenAllButLast()
    {
        int written = RoundUp(_length) - Sector.Bytes;
        _buffer.AsSpan(written, _length - written).CopyTo(_buffer);
        _length -= written;
        _writtenBytes += written;
    }

    /// <summary>Completes all remaining sectors, and marks the end of the batch.</summary>
    public ReadOnlySpan<byte> SealWhole()
    {
        int sectors = RoundUp(_length) / Sector.Bytes;
        _buffer.AsSpan(_length, (sectors * Sector.Bytes) - _length).Clear();
        return Seal(sectors, isWhole: true);
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            if (_length % Sector.Bytes == 0)
                MakeRoom();
            int part = Math.Min(Sector.Bytes - (_length % Sector.Bytes), bytes.Length);
            bytes[..part].CopyTo(_buffer.AsSpan(_length));
            _length += part;
            bytes = bytes[part..];
        }
    }

    private ReadOnlySpan<byte> Seal(int sectors, bool isWhole)
    {
        for (int i = 0; i < sectors; i++)
        {
            int at = i * Sector.Bytes;
            long offset = WriteOffset + at;
            int length = Math.Min(_length - at, Sector.Bytes) - Sector.HeaderBytes;
            uint ordinal = (uint)((offset - _start) / Sector.Bytes);
            SectorHeader header = new(_number, ordinal, length, isWhole && i == sectors - 1);
            Sector.Seal(_buffer.AsSpan(at, Sector.Bytes), _segment, offset, header);
        }

        return _buffer.AsSpan(0, sectors * Sector.Bytes);
    }

    private void MakeRoom()
    {
        if (_length + Sector.Bytes > _buffer.Length)
            Array.Resize(ref _buffer, _buffer.Length * 2);
        _length += Sector.HeaderBytes;
    }

    private static int RoundUp(int length) => (length + Sector.Bytes - 1) / Sector.Bytes * Sector.Bytes;
}
