using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Files;
using Catga.Raft.Hosting.Storage.Snapshots;

namespace Catga.Raft.Hosting.Recovery;

/// <summary>Writes and verifies backups. A backup contains one complete state with checksums.</summary>
public static class RaftBackup
{
    /// <summary>Writes a backup.</summary>
    /// <param name="status">The node's status, read after the state was captured.</param>
    /// <param name="state">
    /// The state snapshot. Capture it after <see cref="IReplicatedLog.AwaitReadIndexAsync"/>.
    /// </param>
    /// <param name="index">The last entry that the state contains.</param>
    /// <param name="takenAt">The current time.</param>
    /// <param name="destination">The stream to write to. It is written in one pass and not closed.</param>
    /// <exception cref="InvalidOperationException">The node does not belong to a cluster yet.</exception>
    public static void Write(
        RaftHostStatus status, IStateSnapshot state, LogIndex index, DateTimeOffset takenAt, Stream destination)
    {
        ArgumentNullException.ThrowIfNull(status);
        ArgumentNullException.ThrowIfNull(state);
        ArgumentNullException.ThrowIfNull(destination);
        if (status.Cluster is not { } cluster)
            throw new InvalidOperationException("The node has no cluster yet, so there is nothing to back up.");

        SnapshotPoint point = new(
            index, status.Raft?.Term ?? Term.Zero, status.Raft?.Configuration ?? ClusterConfiguration.Empty);
        SnapshotHeader header = new(point, cluster, takenAt.ToUnixTimeMilliseconds() * 1000);
        using SnapshotWriter writer = new(new StreamFile(destination), header);
        SnapshotContent.Write(state, writer);
        writer.Complete();
    }

    /// <summary>Reads and verifies an entire backup.</summary>
    /// <param name="path">The path of the file.</param>
    /// <returns>A description of the content.</returns>
    /// <exception cref="NodeStorageException">
    /// The backup is damaged or incomplete, or this version cannot read it. If the backup is damaged, the exception
    /// includes the offset.
    /// </exception>
    public static BackupDescription Check(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        using SnapshotReader reader = Open(path);
        reader.CopyTo(Stream.Null);
        (SnapshotPoint point, ClusterId? cluster, long takenAt) = reader.Header;
        return new BackupDescription(
            cluster!.Value,
            DateTimeOffset.FromUnixTimeMilliseconds(takenAt / 1000),
            point.Index,
            point.Term,
            point.Configuration.Addresses,
            reader.ContentLength);
    }

    internal static SnapshotReader Open(string path)
    {
        try
        {
            SnapshotReader reader = new(DiskFile.OpenToRead(path), path, "backup");
            if (reader.Header.Cluster is not null)
                return reader;
            reader.Dispose();
            throw new NodeStorageException("The file is a node's snapshot, not a backup.", path, 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStorageException($"The backup {path} cannot be read: {exception.Message}", exception);
        }
    }

    /// <summary>Adapts a stream to a file that is written sequentially.</summary>
    private sealed class StreamFile(Stream destination) : IFile
    {
        public long Length => throw new NotSupportedException();

        public int Read(long offset, Span<byte> buffer) => throw new NotSupportedException();

        public void Write(long offset, ReadOnlySpan<byte> bytes) => destination.Write(bytes);

        public void Sync(DiskSyncReason reason) => destination.Flush();

        public void Dispose()
        {
        }
    }
}

/// <summary>Describes the content of a backup.</summary>
/// <param name="Cluster">The cluster that the state belongs to.</param>
/// <param name="TakenAt">When the backup was taken, on the clock of the node that wrote it.</param>
/// <param name="Index">The state contains at least all entries up to this one.</param>
/// <param name="Term">The term at that time.</param>
/// <param name="Members">The names and URLs of the members at that time.</param>
/// <param name="ContentBytes">The size of the state, in bytes.</param>
public sealed record BackupDescription(
    ClusterId Cluster,
    DateTimeOffset TakenAt,
    LogIndex Index,
    Term Term,
    IReadOnlyDictionary<string, string> Members,
    long ContentBytes);
