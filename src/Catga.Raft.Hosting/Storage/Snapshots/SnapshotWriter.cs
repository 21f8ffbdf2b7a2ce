using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Snapshots;

/// <summary>Writes a snapshot or a backup, block by block. It is complete only after <see cref="Complete"/>.</summary>
internal sealed class SnapshotWriter : OneWayStream
{
    // With ext4, a sync of the log may have to wait for unsynced data of the snapshot, so this limits the amount.
    private const long BytesBetweenSyncs = 256 * 1024;

    private readonly IFile _file;
    private readonly byte[] _block = new byte[SnapshotLayout.BlockBytes];
    private int _length = SnapshotLayout.BlockHeaderBytes;
    private long _number;
    private long _offset;
    private long _syncedBytes;

    public SnapshotWriter(IFile file, SnapshotHeader header)
        : base(isRead: false)
    {
        _file = file;
        Point = header.Point;
        byte[] bytes = header.Encode();
        _file.Write(0, bytes);
        _offset = bytes.Length;
    }

    public SnapshotPoint Point { get; }

    public long ContentLength { get; private set; }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ContentLength += buffer.Length;
        while (buffer.Length > 0)
        {
            // A full block is written only when more content follows, because the last block must be marked.
            if (_length == SnapshotLayout.BlockBytes)
                WriteBlock(isLast: false);
            int part = Math.Min(SnapshotLayout.BlockBytes - _length, buffer.Length);
            buffer[..part].CopyTo(_block.AsSpan(_length));
            _length += part;
            buffer = buffer[part..];
        }
    }

    /// <summary>Writes the last block, and returns when everything is durable.</summary>
    public void Complete()
    {
        WriteBlock(isLast: true);
        _file.Sync(DiskSyncReason.Snapshot);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _file.Dispose();
        base.Dispose(disposing);
    }

    private void WriteBlock(bool isLast)
    {
        Span<byte> block = _block.AsSpan(0, _length);
        SnapshotLayout.SealBlock(block, _number, isLast);
        _file.Write(_offset, block);
        _offset += _length;
        _number++;
        _length = SnapshotLayout.BlockHeaderBytes;
        if (isLast || _offset - _syncedBytes < BytesBetweenSyncs)
            return;

        _file.Sync(DiskSyncReason.Snapshot);
        _syncedBytes = _offset;
    }
}

/// <summary>
/// A snapshot of this node's state that is being written. Any thread can write it, but only one at a time. Disposing it
/// makes the content durable. Errors during that are reported when the snapshot is published.
/// </summary>
internal sealed class LocalSnapshotWriteStream(SnapshotWriter writer) : OneWayStream(isRead: false)
{
    private Exception? _failure;

    public SnapshotPoint Point => writer.Point;

    public bool IsComplete { get; private set; }

    public void ThrowIfFailed()
    {
        if (_failure is not null)
            throw new IOException($"The snapshot of {Point.Index} could not be written: {_failure.Message}", _failure);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            writer.Write(buffer);
        }
        catch (Exception exception)
        {
            _failure = exception;
            throw;
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && !IsComplete)
            Complete();
        base.Dispose(disposing);
    }

    private void Complete()
    {
        try
        {
            if (_failure is null)
                writer.Complete();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _failure = exception;
        }
        finally
        {
            writer.Dispose();
            IsComplete = true;
        }
    }
}
