using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>
/// A storage with a record of its durability guarantees. After a crash, it must contain all synced writes and a prefix
/// of the others.
/// </summary>
internal sealed class DurabilityCheckedStorage : IRaftStorage
{
    private readonly IRaftStorage _storage;
    private readonly DurabilityChecker _witness;
    private MemoryStream? _saving;

    private DurabilityCheckedStorage(IRaftStorage storage, DurabilityChecker witness)
    {
        _storage = storage;
        _witness = witness;
        witness.Opened(storage.Identity);
    }

    public static DurabilityCheckedStorage Open(
        IFileSystem files, StorageSettings settings, DurabilityChecker witness, SharingRetry? retry = null) =>
        new(NodeStorage.Open(files, settings, NullLogger.Instance, retry), witness);

    public StoredIdentity? Identity => _storage.Identity;

    public void SaveIdentity(StoredIdentity identity)
    {
        _witness.SavingIdentity(identity);
        _storage.SaveIdentity(identity);
        _witness.SavedIdentity();
    }

    public DurableState Load()
    {
        DurableState loaded = _storage.Load();
        using Stream content = _storage.OpenSnapshot().Content;
        using MemoryStream bytes = new();
        content.CopyTo(bytes);
        _witness.Loaded(loaded, bytes.GetBuffer().AsSpan(0, (int)bytes.Length));
        return loaded;
    }

    public void Write(RaftEffect effect)
    {
        _witness.Written(effect);
        _storage.Write(effect);
    }

    public void Sync()
    {
        _storage.Sync();
        _witness.Synced();
    }

    public Stream CreateSnapshot(SnapshotPoint point)
    {
        _saving = new MemoryStream();
        return new CopyingStream(_storage.CreateSnapshot(point), _saving);
    }

    public bool PublishSnapshot(SnapshotPoint point)
    {
        _witness.Publishing(point, _saving!.ToArray());
        bool isNewest = _storage.PublishSnapshot(point);
        _witness.Synced();
        return isNewest;
    }

    public (SnapshotPoint Point, Stream Content) OpenSnapshot() => _storage.OpenSnapshot();

    public IReadOnlyList<LogEntry> ReadEntries(LogIndex from, int maxEntries, int maxBytes)
    {
        IReadOnlyList<LogEntry> read = _storage.ReadEntries(from, maxEntries, maxBytes);
        _witness.Read(from, read);
        return read;
    }

    public SnapshotPiece ReadSnapshot(LogIndex asked, long offset, int maxBytes)
    {
        SnapshotPiece piece = _storage.ReadSnapshot(asked, offset, maxBytes);
        _witness.Read(piece);
        return piece;
    }

    public void Dispose() => _storage.Dispose();

    /// <summary>Writes to the storage's stream, and keeps a copy.</summary>
    private sealed class CopyingStream(Stream storage, Stream copy) : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => copy.Length;

        public override long Position
        {
            get => copy.Position;
            set => throw new NotSupportedException();
        }

        public override void Flush() => storage.Flush();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count)
        {
            storage.Write(buffer, offset, count);
            copy.Write(buffer, offset, count);
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                storage.Dispose();
            base.Dispose(disposing);
        }
    }
}
