namespace Catga.Raft.Hosting.Storage.Files;

/// <summary>
/// A folder as the storage uses it. The storage makes all disk accesses through this interface, so that tests can
/// simulate the disk. Failures are <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>.
/// </summary>
internal interface IFileSystem : IDisposable
{
    /// <summary>The path of the folder, for messages.</summary>
    string Folder { get; }

    IReadOnlyList<string> List();

    /// <summary>Creates an empty file. Its name is durable after <see cref="SyncNames"/>.</summary>
    IFile Create(string name);

    IFile Open(string name);

    /// <summary>Renames a file in one step. An existing file with the new name is replaced.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a file. Open readers can continue to read it.</summary>
    void Delete(string name);

    /// <summary>
    /// Deletes a file that is harmless if it remains, and whose name is not used again. If another program has it open,
    /// the next call deletes it.
    /// </summary>
    void DeleteObsolete(string name) => Delete(name);

    /// <summary>Makes all changes of file names durable.</summary>
    void SyncNames(DiskSyncReason reason);
}

/// <summary>An open file. Only one thread at a time can write to it.</summary>
internal interface IFile : IDisposable
{
    long Length { get; }

    /// <summary>Fills the buffer from an offset. Returns fewer bytes only at the end of the file.</summary>
    int Read(long offset, Span<byte> buffer);

    /// <summary>Writes all bytes. A gap after the old end of the file is filled with zeros.</summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Makes all earlier writes durable.</summary>
    void Sync(DiskSyncReason reason);
}

/// <summary>The reason for a sync. Tests skip each sync and check that data is then lost.</summary>
internal enum DiskSyncReason
{
    /// <summary>The file names that were found at startup, because they may only be in the page cache.</summary>
    FoundNames,

    /// <summary>The end of the log that was found at startup, for the same reason.</summary>
    FoundLog,

    /// <summary>A batch of records, before anything in it is acknowledged.</summary>
    Batch,

    /// <summary>The beginning of a new segment, before the previous segment refers to it.</summary>
    Segment,

    /// <summary>The name of a new segment, before the previous segment refers to it.</summary>
    SegmentName,

    /// <summary>The identity file, before it gets its final name.</summary>
    Identity,

    /// <summary>The name of the identity file, before the node uses the identity.</summary>
    IdentityName,

    /// <summary>A complete snapshot, before it gets its final name.</summary>
    Snapshot,

    /// <summary>The name of a snapshot, before the log entries that it covers are removed.</summary>
    SnapshotName,
}
