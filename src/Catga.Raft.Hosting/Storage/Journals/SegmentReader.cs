using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>Reads a segment batch by batch. At the end, it distinguishes an interrupted write from damage.</summary>
/// <remarks>
/// A batch is written only after the previous one is durable. So if a batch is incomplete and data of a later batch
/// exists, durable data is missing. If there is no later data, the batch was never acknowledged.
/// </remarks>
internal sealed class SegmentReader
{
    private const int WindowBytes = 64 * 1024;

    private readonly IFile _file;
    private readonly string _name;
    private readonly byte[] _window = new byte[WindowBytes];
    private readonly long _length;
    private byte[] _content = new byte[4096];
    private int _contentLength;
    private long _windowStart;
    private int _windowLength;

    public SegmentReader(Segment segment)
    {
        _file = segment.File;
        _name = segment.Name;
        _length = _file.Length;
        try
        {
            Header = SegmentHeader.Read(_file);
        }
        catch (InvalidDataException exception)
        {
            throw new NodeStorageException(exception.Message, _name, 0);
        }

        if (Header.Number != segment.Number)
            throw new NodeStorageException($"The file contains segment {Header.Number} of the log.", _name, 0);
        NextBatch = Header.FirstBatch;
    }

    public SegmentHeader Header { get; }

    public ulong NextBatch { get; private set; }

    /// <summary>The offset at which the last complete batch ends.</summary>
    public long End { get; private set; } = Sector.Bytes;

    /// <summary>The offset at which the current batch begins.</summary>
    public long BatchStart { get; private set; }

    /// <summary>True if an incomplete batch follows the end.</summary>
    public bool IsTorn { get; private set; }

    /// <summary>True if the file is shorter than the space that a batch reserved in it.</summary>
    public bool IsShort { get; private set; }

    public ReadOnlyMemory<byte> Content => _content.AsMemory(0, _contentLength);

    /// <summary>Reads the next complete batch. Returns false at the end of the segment.</summary>
    public bool ReadBatch()
    {
        _contentLength = 0;
        uint ordinal = 0;
        for (long at = End; ; at += Sector.Bytes, ordinal++)
        {
            if (ReadSector(at) is not { } header)
            {
                CheckEnd(at);
                return false;
            }

            if (header.Batch != NextBatch || header.Ordinal != ordinal)
            {
                throw Damage(
                    at, $"It is sector {header.Ordinal} of batch {header.Batch}, not {ordinal} of {NextBatch}.");
            }

            Keep(SectorAt(at).Slice(Sector.HeaderBytes, header.Length));
            if (!header.IsLast)
                continue;

            BatchStart = End;
            End = at + Sector.Bytes;
            NextBatch++;
            return true;
        }
    }

    /// <summary>Returns the offset in the file for an offset in the content of the batch.</summary>
    public long OffsetOf(int contentOffset) =>
        BatchStart + (contentOffset / Sector.ContentBytes * Sector.Bytes)
        + Sector.HeaderBytes + (contentOffset % Sector.ContentBytes);

    private void CheckEnd(long end)
    {
        IsTorn = end > End;
        for (long at = end; at < _length; at += Sector.Bytes)
        {
            if (ReadSector(at) is not { } header)
                continue;
            if (header.Batch != NextBatch || header.Ordinal != (at - End) / Sector.Bytes)
            {
                throw Damage(
                    end, $"Batch {NextBatch} is incomplete here, but batch {header.Batch} follows at offset {at}: "
                    + "durable data is missing.");
            }

            IsTorn = true;
        }

        // The file grows with the first batch that needs the space. If a later batch was started, the new length was
        // durable. Only in a new segment may it never have been synced.
        long partial = _length % Header.GrowBytes;
        IsShort = partial > 0;
        long lastStart = IsTorn ? End : BatchStart;
        if (IsShort && lastStart > _length - partial && NextBatch > Header.FirstBatch + 1)
            throw Damage(_length, "The file is too short: durable data is missing.");
    }

    // Returns null if nothing was written: the sector contains zeros or is after the end of the file.
    private SectorHeader? ReadSector(long at)
    {
        ReadOnlySpan<byte> sector = SectorAt(at);
        if (sector.Length < Sector.Bytes || Sector.IsZero(sector))
            return null;
        if (!Sector.TryRead(sector, Header.Number, at, out SectorHeader header))
            throw Damage(at, "The sector is damaged: its checksum is wrong.");
        return header;
    }

    private ReadOnlySpan<byte> SectorAt(long at)
    {
        if (at < _windowStart || at + Sector.Bytes > _windowStart + _windowLength)
        {
            _windowStart = at;
            _windowLength = at < _length ? _file.Read(at, _window) : 0;
        }

        int offset = (int)(at - _windowStart);
        return _window.AsSpan(offset, Math.Min(Sector.Bytes, _windowLength - offset));
    }

    private void Keep(ReadOnlySpan<byte> content)
    {
        if (_contentLength + content.Length > _content.Length)
            Array.Resize(ref _content, Math.Max(_content.Length * 2, _contentLength + content.Length));
        content.CopyTo(_content.AsSpan(_contentLength));
        _contentLength += content.Length;
    }

    private NodeStorageException Damage(long at, string what) => new(what, _name, at);
}
