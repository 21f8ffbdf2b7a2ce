using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Snapshots;

/// <summary>
/// Keeps the newest snapshot, and up to two that are being written: one of this node's state and one from a leader. A
/// snapshot gets its final name when it is complete and durable. After that, the older one is deleted. If a follower
/// may be receiving it, it stays open.
/// </summary>
internal sealed class SnapshotStore : IDisposable
{
    private const string OwnName = "own-snapshot.tmp";
    private const string IncomingName = "incoming-snapshot.tmp";

    private readonly IFileSystem _files;
    private readonly List<SnapshotReader> _replaced = [];
    private SnapshotReader? _newest;
    private bool _isNewestSent;
    private LocalSnapshotWriteStream? _localStream;
    private SnapshotWriter? _incomingWriter;
    private bool _isOwnSkipped;

    /// <summary>Opens the newest snapshot, and deletes older and incomplete ones.</summary>
    /// <exception cref="NodeStorageException">The snapshot is damaged; its entries may exist nowhere else.</exception>
    public SnapshotStore(IFileSystem files)
    {
        _files = files;
        string? newest = _files.List().Where(SnapshotLayout.IsName).Max(StringComparer.Ordinal);
        if (newest is not null)
            _newest = Open(newest);
        DeleteAllBut(newest);
    }

    public SnapshotPoint? Newest => _newest?.Header.Point;

    /// <summary>Whether this node's snapshots are discarded, because the folder is no longer its own.</summary>
    public bool SkipsOwn { get; set; }

    /// <summary>Opens the content of the newest snapshot once more, so that any thread can read it.</summary>
    public Stream? OpenNewest() => Newest is { } point ? Open(SnapshotLayout.NameOf(point)) : null;

    /// <summary>Reads a part of a snapshot, or the beginning of the newest one if that snapshot is gone.</summary>
    public SnapshotPiece? Read(LogIndex asked, long offset, int maxBytes)
    {
        if ((_replaced.Find(each => each.Header.Point.Index == asked) ?? _newest) is not { } snapshot)
            return null;

        SnapshotPoint point = snapshot.Header.Point;
        if (asked != point.Index || offset > snapshot.ContentLength)
            offset = 0;
        _isNewestSent |= snapshot == _newest;
        byte[] content = new byte[(int)Math.Min(maxBytes, snapshot.ContentLength - offset)];
        snapshot.ReadAt(offset, content);
        return new SnapshotPiece(point, offset, content, offset + content.Length == snapshot.ContentLength);
    }

    /// <summary>Closes the replaced snapshots that are useless, because the log no longer continues them.</summary>
    public void CloseBefore(LogIndex logStart)
    {
        while (_replaced is [{ } oldest, ..] && oldest.Header.Point.Index < logStart)
        {
            oldest.Dispose();
            _replaced.RemoveAt(0);
        }
    }

    public Stream CreateOwn(SnapshotPoint point)
    {
        _localStream?.Dispose();
        try
        {
            _localStream = SkipsOwn ? null : new LocalSnapshotWriteStream(Begin(OwnName, point));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            _localStream = null; // The folder was deleted after its last check.
        }

        _isOwnSkipped = _localStream is null;
        return _localStream ?? Stream.Null;
    }

    public bool PublishOwn(SnapshotPoint point)
    {
        if (_isOwnSkipped || SkipsOwn)
            return false;
        if (_localStream is not { IsComplete: true } own || own.Point != point)
            throw new InvalidOperationException($"There is no complete snapshot of entry {point.Index}.");

        _localStream = null;
        own.ThrowIfFailed();
        try
        {
            if (Newest?.Index >= point.Index)
            {
                _files.Delete(OwnName);
                return false;
            }

            Publish(OwnName, point);
            return true;
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return false; // The file was deleted while it was written. The log keeps its entries.
        }
    }

    /// <summary>Stores a part of a snapshot from a leader. It has no effect before it is installed.</summary>
    public void WriteIncoming(SnapshotPoint point, long offset, ReadOnlySpan<byte> content)
    {
        if (offset == 0)
        {
            _incomingWriter?.Dispose();
            _incomingWriter = Begin(IncomingName, point);
        }

        if (_incomingWriter is null || _incomingWriter.Point != point || _incomingWriter.ContentLength != offset)
        {
            throw new InvalidOperationException(
                $"The snapshot of entry {point.Index} cannot continue at offset {offset}.");
        }

        _incomingWriter.Write(content);
    }

    public void Install(SnapshotPoint point)
    {
        if (_incomingWriter is null || _incomingWriter.Point != point)
            throw new InvalidOperationException($"No snapshot of entry {point.Index} has been received.");

        _incomingWriter.Complete();
        _incomingWriter.Dispose();
        _incomingWriter = null;
        _isNewestSent = false;
        CloseBefore(point.Index);
        Publish(IncomingName, point);
    }

    public void Dispose()
    {
        _newest?.Dispose();
        _replaced.ForEach(snapshot => snapshot.Dispose());
        _localStream?.Dispose();
        _incomingWriter?.Dispose();
    }

    private SnapshotReader Open(string name)
    {
        SnapshotReader reader = new(_files.Open(name), name, "snapshot");
        SnapshotPoint point = reader.Header.Point;
        if (SnapshotLayout.NameOf(point) == name)
            return reader;

        reader.Dispose();
        throw new NodeStorageException($"The file contains the snapshot {point.Index} of term {point.Term}.", name, 0);
    }

    private SnapshotWriter Begin(string name, SnapshotPoint point)
    {
        if (_files.List().Contains(name))
            _files.Delete(name);
        return new SnapshotWriter(_files.Create(name), new SnapshotHeader(point));
    }

    private void Publish(string temporary, SnapshotPoint point)
    {
        string name = SnapshotLayout.NameOf(point);

        // The previous snapshot stays open in case this fails, unless its own file is replaced.
        if (Newest is { } previous && SnapshotLayout.NameOf(previous) == name)
            _newest!.Dispose();
        _files.Rename(temporary, name);
        _files.SyncNames(DiskSyncReason.SnapshotName);
        SnapshotReader published = Open(name);
        if (_isNewestSent)
            _replaced.Add(_newest!);
        else
            _newest?.Dispose();
        _newest = published;
        _isNewestSent = false;
        foreach (string older in _files.List().Where(SnapshotLayout.IsName).Where(older => older != name))
            _files.DeleteObsolete(older);
    }

    private void DeleteAllBut(string? newest)
    {
        foreach (string name in _files.List())
        {
            if (name is OwnName or IncomingName)
                _files.Delete(name);
            else if (SnapshotLayout.IsName(name) && name != newest)
                _files.DeleteObsolete(name);
        }
    }
}
