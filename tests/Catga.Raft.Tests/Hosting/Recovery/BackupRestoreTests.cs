using System.Buffers.Binary;
using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Hosting.Storage;
using Catga.TestKit.Processes;

namespace Catga.Raft.Tests.Hosting.Recovery;

public sealed class BackupRestoreTests : IDisposable
{
    private readonly RecoveryFolderFixture _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_restored_backup_starts_a_new_cluster_with_a_higher_index_and_term()
    {
        _folder.BackUp("one", "two");

        RecoveredNode restored = Restore();

        (StoredIdentity identity, DurableState durable, CommandListStateMachine state) = _folder.Load();
        Assert.Equal(["one", "two"], state.Lines);
        Assert.Equal(_folder.NodePath, restored.Folder);
        Assert.Equal(RecoveryFolderFixture.Founding.Id, restored.Former);
        Assert.NotEqual(restored.Former, restored.Cluster);
        Assert.Equal(restored.Cluster, identity.Founding!.Id);
        Assert.Equal(new LogIndex(9), restored.StateIndex);
        Assert.True(durable.Snapshot.Index > new LogIndex(9) && durable.Term > new Term(5));
        Assert.Equal((restored.FirstIndex, restored.FirstTerm), (durable.Snapshot.Index, durable.Snapshot.Term));
        Assert.Empty(durable.Entries);
    }

    [Fact]
    public void A_restore_fails_if_its_snapshot_is_deleted_while_it_is_written()
    {
        PlatformSkip.SkipOnWindows("The test deletes an open file.");
        _folder.BackUp("one");
        Restore();
        (StoredIdentity identity, _, _) = _folder.Load();

        NodeStorageException failure = Assert.Throws<NodeStorageException>(() => RecoveryFolderOperations.Fill(
            _folder.NodePath, identity, _ => File.Delete(Path.Combine(_folder.NodePath, "own-snapshot.tmp"))));

        Assert.Contains("snapshot was deleted", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_restored_index_and_term_also_exceed_those_issued_after_the_backup()
    {
        _folder.BackUp("one");
        DateTimeOffset before = TimeProvider.System.GetUtcNow();

        RecoveredNode restored = Restore();

        Assert.True(restored.FirstIndex.Value >= before.ToUnixTimeMilliseconds() * 1000);
        Assert.True(restored.FirstTerm.Value >= before.ToUnixTimeMilliseconds());
    }

    [Fact]
    public void The_restored_node_is_the_only_voter_as_a_new_incarnation_and_the_other_members_are_learners()
    {
        _folder.BackUp("one");

        Restore();

        ClusterConfiguration members = _folder.Load().Durable.Snapshot.Configuration;
        MemberId self = Assert.Single(members.Voters);
        Assert.Equal(RecoveryFolderFixture.Self.Node, self.Node);
        Assert.NotEqual(RecoveryFolderFixture.Self.Incarnation, self.Incarnation);
        Assert.Equal(["b:5001", "c:5001"], members.Learners.Select(learner => learner.Node.Value));
        Assert.Equal("http://b:5001", members.AddressOf(new NodeId("b:5001")));
    }

    [Fact]
    public void A_recovery_plan_can_list_other_members_or_none()
    {
        _folder.BackUp("one");
        RaftRecovery.Restore(
            _folder.BackupPath, _folder.Plan with { Members = [new("http://d:1"), new("http://NODE:5001")] }, new CommandListStateMachine());
        ClusterConfiguration two = _folder.Load().Durable.Snapshot.Configuration;
        TemporaryFolder.Delete(_folder.StatePath);
        RaftRecovery.Restore(_folder.BackupPath, _folder.Plan with { Members = [] }, new CommandListStateMachine());

        Assert.Equal(new NodeId("d:1"), Assert.Single(two.Learners).Node);
        Assert.Empty(_folder.Load().Durable.Snapshot.Configuration.Learners);
    }

    [Fact]
    public void Checking_a_backup_returns_its_cluster_time_position_members_and_size()
    {
        _folder.BackUp("one", "two");

        BackupDescription backup = RaftBackup.Check(_folder.BackupPath);

        Assert.Equal(RecoveryFolderFixture.Founding.Id, backup.Cluster);
        Assert.Equal(DateTimeOffset.UnixEpoch.AddDays(20_000), backup.TakenAt);
        Assert.Equal((new LogIndex(9), new Term(5)), (backup.Index, backup.Term));
        Assert.Equal(3, backup.Members.Count);
        Assert.Equal("one\ntwo".Length + 1, backup.ContentBytes);
    }

    [Fact]
    public void Any_flipped_byte_is_reported_with_file_and_offset_and_nothing_is_written()
    {
        _folder.BackUp("one", "two");
        byte[] whole = File.ReadAllBytes(_folder.BackupPath);

        for (int at = 0; at < whole.Length; at++)
        {
            byte[] flipped = [.. whole];
            flipped[at] ^= 0x10;
            File.WriteAllBytes(_folder.BackupPath, flipped);

            NodeStorageException refused = Assert.Throws<NodeStorageException>(Restore);
            Assert.Equal(_folder.BackupPath, refused.File);
            Assert.Contains(
                $"{_folder.BackupPath}, offset {refused.Offset}", refused.Message, StringComparison.Ordinal);
        }

        Assert.Empty(_folder.Inventory());
    }

    [Fact]
    public void Damage_in_a_later_block_is_reported_with_the_offset_of_that_block()
    {
        _folder.BackUp([.. Enumerable.Range(0, 5_000).Select(number => $"{number} {new string('x', 40)}")]);
        byte[] whole = File.ReadAllBytes(_folder.BackupPath);
        whole[150_000] ^= 1;
        File.WriteAllBytes(_folder.BackupPath, whole);

        NodeStorageException refused = Assert.Throws<NodeStorageException>(Restore);

        Assert.InRange(refused.Offset, 150_000 - (64 * 1024) - 8, 150_000);
        Assert.Empty(_folder.Inventory());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(100)]
    [InlineData(70_000)]
    [InlineData(-1)]
    [InlineData(1)]
    public void A_backup_that_is_truncated_or_has_trailing_bytes_is_rejected(int length)
    {
        _folder.BackUp(new string('x', 200_000));
        byte[] whole = File.ReadAllBytes(_folder.BackupPath);
        byte[] changed = length == 1 ? [.. whole, 0] : whole[..(length < 0 ? whole.Length - 1 : length)];
        File.WriteAllBytes(_folder.BackupPath, changed);

        Assert.Equal(_folder.BackupPath, Assert.Throws<NodeStorageException>(Restore).File);
        Assert.Empty(_folder.Inventory());
    }

    [Fact]
    public void A_backup_that_is_truncated_between_two_blocks_is_rejected()
    {
        _folder.BackUp(new string('x', 200_000));
        byte[] whole = File.ReadAllBytes(_folder.BackupPath);
        int lastBlock = 1 + 200_000 - (3 * 64 * 1024) + 8;
        File.WriteAllBytes(_folder.BackupPath, whole[..^lastBlock]);

        Assert.Contains("incomplete", Assert.Throws<NodeStorageException>(Restore).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_backup_of_a_newer_version_is_rejected_and_both_versions_are_reported()
    {
        _folder.BackUp("one");
        byte[] whole = File.ReadAllBytes(_folder.BackupPath);
        BinaryPrimitives.WriteInt32LittleEndian(whole.AsSpan(8), 3);
        File.WriteAllBytes(_folder.BackupPath, whole);

        NodeStorageException refused = Assert.Throws<NodeStorageException>(Restore);

        Assert.Contains("version 3, but this program reads 2", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_backup_file_is_reported() => Assert.Contains(
        _folder.BackupPath, Assert.Throws<NodeStorageException>(Restore).Message, StringComparison.Ordinal);

    [Fact]
    public void A_restore_into_a_folder_that_is_not_empty_fails_and_changes_nothing()
    {
        _folder.BackUp("one");
        _folder.Write(3);
        string[] before = _folder.Inventory();

        NodeStorageException refused = Assert.Throws<NodeStorageException>(Restore);

        Assert.Contains($"{_folder.NodePath} is not empty", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, _folder.Inventory());
    }

    [Fact]
    public void A_restore_into_the_folder_of_a_running_node_fails()
    {
        _folder.BackUp("one");
        using NodeStorage running = _folder.Open();

        Assert.Contains(
            "in use by another process", Assert.Throws<NodeStorageException>(Restore).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_interrupted_restore_prevents_startup_and_can_be_run_again()
    {
        _folder.BackUp("one");
        Directory.CreateDirectory(_folder.NodePath + "%restoring");
        File.WriteAllText(Path.Combine(_folder.NodePath + "%restoring", "identity"), "half");

        Assert.Contains(
            "not finished", Assert.Throws<NodeStorageException>(() => _folder.Open()).Message, StringComparison.Ordinal);
        Restore();

        Assert.Equal(["one"], _folder.Load().State.Lines);
        Assert.Single(Directory.GetDirectories(_folder.StatePath));
    }

    private RecoveredNode Restore() => RaftRecovery.Restore(_folder.BackupPath, _folder.Plan, new CommandListStateMachine());
}
