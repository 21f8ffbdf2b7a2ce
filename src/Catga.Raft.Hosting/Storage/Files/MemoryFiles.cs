namespace Catga.Raft.Hosting.Storage.Files;

/// <summary>A folder in memory, for a node without a configured folder.</summary>
internal sealed class MemoryFiles : IFileSystem
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, MemoryFile> _files = new(StringComparer.Ordinal);

    public string Folder => "memory";

    public IReadOnlyList<string> List()
    {
        lock (_lock)
            return [.. _files.Keys];
    }

    public IFile Create(string name)
    {
        lock (_lock)
        {
            MemoryFile file = new();
            if (!_files.TryAdd(name, file))
                throw new IOException($"The file {name} already exists.");
            return file;
        }
    }

    public IFile Open(string name)
    {
        lock (_lock)
            return Find(name);
    }

    public void Rename(string from, string to)
    {
        lock (_lock)
        {
            _files[to] = Find(from);
            _files.Remove(from);
        }
    }

    public void Delete(string name)
    {
        lock (_lock)
            _files.Remove(name);
    }

    public void SyncNames(DiskSyncReason reason)
    {
    }

    public void Dispose()
    {
    }

    private MemoryFile Find(string name) =>
        _files.GetValueOrDefault(name) ?? throw new FileNotFoundException($"There is no file {name}.");
}

/// <summary>A file in memory. It consists of blocks, so that it can grow without being copied.</summary>
internal sealed class MemoryFile : IFile
{
    private const int PieceBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly List<byte[]> _pieces = [];
    private long _length;

    public long Length
    {
        get
        {
            lock (_lock)
                return _length;
        }
    }

    public int Read(long offset, Span<byte> buffer)
    {
        lock (_lock)
        {
            int count = (int)Math.Clamp(_length - offset, 0, buffer.Length);
            for (int done = 0; done < count;)
            {
                Span<byte> piece = PieceAt(offset + done);
                int part = Math.Min(piece.Length, count - done);
                piece[..part].CopyTo(buffer[done..]);
                done += part;
            }

            return count;
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            while ((long)_pieces.Count * PieceBytes < offset + bytes.Length)
                _pieces.Add(new byte[PieceBytes]);
            _length = Math.Max(_length, offset + bytes.Length);
            while (bytes.Length > 0)
            {
                Span<byte> piece = PieceAt(offset);
                int part = Math.Min(piece.Length, bytes.Length);
                bytes[..part].CopyTo(piece);
                bytes = bytes[part..];
                offset += part;
            }
        }
    }

    public void Sync(DiskSyncReason reason)
    {
    }

    // The content stays in memory after the file is closed.
    public void Dispose()
    {
    }

    private Span<byte> PieceAt(long offset) => _pieces[(int)(offset / PieceBytes)].AsSpan((int)(offset % PieceBytes));
}
