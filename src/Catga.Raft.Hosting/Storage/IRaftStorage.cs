namespace Catga.Raft.Hosting.Storage;

/// <summary>
/// The durable state of a node. Only one thread at a time can call it, unless a method says otherwise. The node stops
/// after any exception. A failed sync is never repeated, because the operating system may have dropped the data.
/// </summary>
internal interface IRaftStorage : IDisposable
{
    /// <summary>The identity of the node; null in a new folder.</summary>
    StoredIdentity? Identity { get; }

    /// <summary>Stores the identity, and returns when it is durable.</summary>
    void SaveIdentity(StoredIdentity identity);

    /// <summary>Reads the stored state once, before the first write. The identity must contain a founding.</summary>
    DurableState Load();

    /// <summary>
    /// Writes one of these effects: PersistVote, PersistEntries, TruncateSuffix, DropPrefix, WriteSnapshot,
    /// InstallSnapshot. It is durable after the next <see cref="Sync"/>. If the process ends before that, the first
    /// part of the writes may be kept, or none.
    /// </summary>
    void Write(RaftEffect effect);

    /// <summary>Makes all earlier writes durable with one flush.</summary>
    void Sync();

    /// <summary>Reads at least one entry, within the limits. Returns none if the log starts later.</summary>
    IReadOnlyList<LogEntry> ReadEntries(LogIndex from, int maxEntries, int maxBytes);

    /// <summary>Reads a part of a snapshot, or the beginning of the newest one if that snapshot is gone.</summary>
    SnapshotPiece ReadSnapshot(LogIndex asked, long offset, int maxBytes);

    /// <summary>Opens the content of the newest snapshot. It is empty at the start of a cluster.</summary>
    (SnapshotPoint Point, Stream Content) OpenSnapshot();

    /// <summary>
    /// Starts a snapshot of this node's state. Another thread can write the stream while the storage is used. The
    /// snapshot has no effect before <see cref="PublishSnapshot"/>.
    /// </summary>
    Stream CreateSnapshot(SnapshotPoint point);

    /// <summary>
    /// Makes the completed snapshot the newest one, and returns when that is durable. Returns false if a newer snapshot
    /// has been installed in the meantime, or if the files are lost. The stream of <see cref="CreateSnapshot"/> must
    /// have been disposed.
    /// </summary>
    bool PublishSnapshot(SnapshotPoint point);

    /// <summary>Prepares a check of the files in use, which another thread runs; null if there is none.</summary>
    LostFileProbe? CreateLostFileProbe() => null;

    /// <summary>
    /// Returns true if the probe found deleted or replaced files. The storage then continues with its open files,
    /// because the running node may have the only copy of the data.
    /// </summary>
    bool DetectLostFiles(LostFileProbe probe) => false;
}

/// <summary>A part of a snapshot.</summary>
internal sealed record SnapshotPiece(SnapshotPoint Point, long Offset, ReadOnlyMemory<byte> Content, bool IsLast);

/// <summary>The sizes of the files of the storage.</summary>
internal sealed record StorageSettings
{
    /// <summary>The size at which a new segment is started, in bytes.</summary>
    public long SegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// The number of bytes by which a segment grows at a time. The new space is filled with zeros. Overwriting it later
    /// is faster than growing the file, because a sync does not have to wait for the journal of the file system. A
    /// multiple of 512.
    /// </summary>
    public int GrowBytes { get; init; } = 1024 * 1024;

    /// <summary>The sizes for a log in memory. Small segments release memory earlier.</summary>
    public static StorageSettings InMemory { get; } = new() { SegmentBytes = 1024 * 1024, GrowBytes = 512 };
}
