using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Files;
using Catga.Raft.Tests.Simulation;
using Catga.Raft.Tests.Simulation.Disks;

namespace Catga.Raft.Tests.Hosting.Storage;

/// <summary>Another program has a file of the node open, as virus scanners do on Windows.</summary>
public sealed class SharingViolationTests : IDisposable
{
    private readonly SimulatedFileSystem _disk = new();
    private readonly RecordingStorageLogger _log = new();
    private Func<FileOperation, string, bool> _isHeld = (_, _) => false;
    private TimeSpan _waited;

    private SharingRetry Retry => new(_log) { RetriesDeniedAccess = true, Pause = pause => _waited += pause };

    public void Dispose() => _disk.Dispose();

    [Theory]
    [InlineData(FileOperation.Create)]
    [InlineData(FileOperation.Open)]
    [InlineData(FileOperation.Rename)]
    [InlineData(FileOperation.Read)]
    [InlineData(FileOperation.Write)]
    public void An_operation_is_repeated_until_the_file_is_free(FileOperation hindered)
    {
        int attempts = 0;
        _isHeld = (operation, _) => operation == hindered && ++attempts % 3 != 0;

        using (NodeStorage storage = Begin())
        {
            Compact(storage, 1, 40);
            storage.Write(TemporaryStateFolder.Entries(41, 42, term: 1));
            storage.Sync();
        }

        _disk.Crash(new Random(1));
        using NodeStorage restarted = Open();
        DurableState found = restarted.Load();
        Assert.Equal((40, 2), (found.Snapshot.Index.Value, found.Entries.Count));
        Assert.Contains(2105, _log.Events);
    }

    [Fact]
    public void A_snapshot_that_cannot_be_renamed_stops_the_storage_with_the_file_and_the_likely_cause()
    {
        using NodeStorage storage = Begin();
        _isHeld = (operation, _) => operation == FileOperation.Rename;

        NodeStorageException failure = Assert.Throws<NodeStorageException>(() => Compact(storage, 1, 40));

        Assert.Contains("own-snapshot.tmp", failure.Message, StringComparison.Ordinal);
        Assert.Contains("virus scanner", failure.Message, StringComparison.Ordinal);
        Assert.InRange(_waited.TotalSeconds, 10, 10.1);
        Assert.Single(_log.Events, id => id == 2105);
        Assert.Throws<NodeStorageException>(storage.Sync);
    }

    [Fact]
    public void Obsolete_files_that_are_open_are_deleted_later_without_a_wait()
    {
        using NodeStorage storage = Begin();
        Compact(storage, 1, 40);
        string[] held = [.. _disk.List().Where(name => name != IdentityFile.Name)];
        _isHeld = (operation, name) => operation == FileOperation.Delete && held.Contains(name);
        Compact(storage, 41, 80);
        Compact(storage, 81, 120);
        Assert.Empty(held.Except(_disk.List()));

        _isHeld = (_, _) => false;
        Compact(storage, 121, 160);

        Assert.Empty(held.Intersect(_disk.List()));
        Assert.Equal(TimeSpan.Zero, _waited);
        Assert.Equal(held.Length, _log.Events.Count(id => id == 2106));
    }

    [Fact]
    public void A_node_starts_although_its_obsolete_files_are_still_open()
    {
        using (NodeStorage storage = Begin())
        {
            Compact(storage, 1, 40);
            string[] held = [.. _disk.List()];
            _isHeld = (operation, name) => operation == FileOperation.Delete && held.Contains(name);
            Compact(storage, 41, 80);
            Compact(storage, 81, 120);
        }

        using NodeStorage restarted = Open();

        Assert.Equal(120, restarted.Load().Snapshot.Index.Value);
        Assert.Equal(TimeSpan.Zero, _waited);
    }

    [Fact]
    public void A_full_disk_is_not_retried()
    {
        using NodeStorage storage = Begin();
        _disk.FailAt = _disk.Operations;

        Assert.Throws<NodeStorageException>(() => Compact(storage, 1, 40));

        Assert.Equal(TimeSpan.Zero, _waited);
    }

    [Fact]
    public void Denied_access_is_retried_only_on_Windows() => Assert.Equal(
        OperatingSystem.IsWindows(), SharingRetry.Unlogged.IsViolation(new UnauthorizedAccessException()));

    [Fact]
    public void A_second_node_on_a_folder_fails_within_about_a_second()
    {
        using TemporaryStateFolder folder = new();
        using NodeStorage first = folder.Begin();

        NodeStorageException failure = Assert.Throws<NodeStorageException>(() => DiskFiles.Take(folder.NodePath, Retry));

        Assert.Contains("in use by another process", failure.Message, StringComparison.Ordinal);
        Assert.InRange(_waited.TotalSeconds, 0, OperatingSystem.IsWindows() ? 1.1 : 0);
    }

    private static void Compact(NodeStorage storage, long from, long to)
    {
        storage.Write(TemporaryStateFolder.Entries(from, to, term: 1));
        storage.Sync();
        SnapshotPoint point = TemporaryStateFolder.Point(to, term: 1);
        using (Stream snapshot = storage.CreateSnapshot(point))
            snapshot.WriteByte(1);
        storage.PublishSnapshot(point);
        storage.Write(new RaftEffect.DropPrefix(point.Index));
        storage.Sync();
    }

    private NodeStorage Open() => NodeStorage.Open(
        new SharingViolationFileSystem(_disk, (operation, name) => _isHeld(operation, name)), TemporaryStateFolder.Small, _log, Retry);

    private NodeStorage Begin()
    {
        NodeStorage storage = Open();
        storage.SaveIdentity(TemporaryStateFolder.Identity);
        storage.Load();
        return storage;
    }
}
