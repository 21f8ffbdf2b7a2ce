using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Snapshots;

/// <summary>Reads the content of a snapshot or a backup, and checks each block.</summary>
internal sealed class SnapshotReader : OneWayStream
{
    private readonly IFile _file;
    private readonly string _name;
    private readonly byte[] _block = new byte[SnapshotLayout.BlockBytes];
    private readonly int _headerBytes;
    private readonly long _lastBlock;
    private long _blockNumber = -1;
    private int _blockLength;
    private long _position;

    /// <summary>Reads the header and the last block, which shows that the file is complete.</summary>
    /// <param name="file">The file. The reader disposes it.</param>
    /// <param name="name">The name of the file for messages.</param>
    /// <param name="type">What the file should be, for messages.</param>
    public SnapshotReader(IFile file, string name, string type)
        : base(isRead: true)
    {
        _file = file;
        _name = name;
        try
        {
            Header = SnapshotHeader.Read(file, type, out _headerBytes);
            _lastBlock = Math.Max(0, file.Length - _headerBytes - 1) / SnapshotLayout.BlockBytes;
            ReadBlock(_lastBlock);
            ContentLength = (_lastBlock * SnapshotLayout.ContentBytes) + _blockLength;
        }
        catch (Exception exception)
        {
            file.Dispose();
            if (exception is InvalidDataException)
                throw new NodeStorageException(exception.Message, name, 0);
            throw;
        }
    }

    public SnapshotHeader Header { get; }

    public long ContentLength { get; }

    public override int Read(Span<byte> buffer)
    {
        int count = ReadAt(_position, buffer);
        _position += count;
        return count;
    }

    /// <summary>Fills the buffer from an offset of the content. Returns fewer bytes only at the end.</summary>
    public int ReadAt(long offset, Span<byte> buffer)
    {
        int done = 0;
        while (done < buffer.Length && offset + done < ContentLength)
        {
            ReadBlock((offset + done) / SnapshotLayout.ContentBytes);
            int within = (int)((offset + done) % SnapshotLayout.ContentBytes);
            int part = Math.Min(_blockLength - within, buffer.Length - done);
            _block.AsSpan(SnapshotLayout.BlockHeaderBytes + within, part).CopyTo(buffer[done..]);
            done += part;
        }

        return done;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _file.Dispose();
        base.Dispose(disposing);
    }

    private void ReadBlock(long number)
    {
        if (number == _blockNumber)
            return;

        _blockNumber = -1;
        long offset = _headerBytes + (number * SnapshotLayout.BlockBytes);
        int length = _file.Read(offset, _block);
        if (!SnapshotLayout.IsIntact(_block.AsSpan(0, length), number, number == _lastBlock))
            throw new NodeStorageException("The block is damaged, or the file is incomplete.", _name, offset);
        (_blockNumber, _blockLength) = (number, length - SnapshotLayout.BlockHeaderBytes);
    }
}
