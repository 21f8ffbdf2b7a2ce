using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Tests.Hosting.Recovery;

public sealed class RecoveryFromSurvivingNodeTests : IDisposable
{
    private readonly RecoveryFolderFixture _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_survivor_keeps_its_snapshot_and_its_whole_log(int compacted)
    {
        _folder.Write(5);
        if (compacted > 0)
            _folder.Compact(compacted);

        RecoveredNode recovered = Recover();

        (StoredIdentity identity, DurableState durable, CommandListStateMachine state) = _folder.Load();
        Assert.Equal(["line 1", "line 2", "line 3", "line 4", "line 5"], state.Lines);
        Assert.Equal((new LogIndex(5), RecoveryFolderFixture.Founding.Id), (recovered.StateIndex, recovered.Former));
        Assert.Equal(recovered.Cluster, identity.Founding!.Id);
        Assert.NotEqual(recovered.Former, recovered.Cluster);
        Assert.True(durable.Snapshot.Index > new LogIndex(5) && durable.Term > new Term(5));
    }

    [Fact]
    public void The_survivor_is_the_only_voter_at_its_old_address_and_the_other_members_are_learners()
    {
        _folder.Write(1);

        Recover();

        ClusterConfiguration members = _folder.Load().Durable.Snapshot.Configuration;
        Assert.Equal(RecoveryFolderFixture.Self.Node, Assert.Single(members.Voters).Node);
        Assert.Equal("http://node:5001", members.AddressOf(RecoveryFolderFixture.Self.Node));
        Assert.Equal(["b:5001", "c:5001"], members.Learners.Select(learner => learner.Node.Value));
    }

    [Fact]
    public void Recovery_keeps_the_old_folder_unchanged()
    {
        _folder.Write(3);
        string[] before = [.. Directory.GetFiles(_folder.NodePath, "log-*").Select(File.ReadAllBytes).Select(Convert.ToHexString)];

        RecoveredNode recovered = Recover();

        Assert.Equal(before, Directory.GetFiles(recovered.KeptFolder!, "log-*").Select(File.ReadAllBytes).Select(Convert.ToHexString));
        Assert.StartsWith(_folder.NodePath, recovered.KeptFolder, StringComparison.Ordinal);
    }

    [Fact]
    public void Recovery_finds_the_only_node_without_its_name_and_ignores_kept_folders()
    {
        _folder.Write(2);

        RecoveredNode once = RaftRecovery.RecoverSurvivor(new RecoveryPlan { StatePath = _folder.StatePath }, new CommandListStateMachine());
        RecoveredNode again = RaftRecovery.RecoverSurvivor(new RecoveryPlan { StatePath = _folder.StatePath }, new CommandListStateMachine());

        Assert.Equal(once.Cluster, again.Former);
        Assert.True(again.FirstIndex > once.FirstIndex && again.FirstTerm > once.FirstTerm);
        Assert.Equal(["line 1", "line 2"], _folder.Load().State.Lines);
    }

    [Fact]
    public void Recovery_does_not_change_a_running_node()
    {
        _folder.Write(1);
        using NodeStorage running = _folder.Open();

        Assert.Contains(
            "in use by another process", Assert.Throws<NodeStorageException>(Recover).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_log_is_reported_and_left_unchanged()
    {
        _folder.Write(200);
        string log = Assert.Single(Directory.GetFiles(_folder.NodePath, "log-*"));
        byte[] bytes = File.ReadAllBytes(log);
        bytes[1_100] ^= 1;
        File.WriteAllBytes(log, bytes);
        string[] before = _folder.Inventory();

        NodeStorageException refused = Assert.Throws<NodeStorageException>(Recover);

        Assert.Equal(Path.GetFileName(log), refused.File);
        Assert.Equal(before, _folder.Inventory());
    }

    [Fact]
    public void Recovery_fails_with_a_clear_error_if_there_is_no_node_state()
    {
        Assert.Contains(
            "no node state", Assert.Throws<NodeStorageException>(Recover).Message, StringComparison.Ordinal);
        Assert.Contains(
            "no node state",
            Assert.Throws<NodeStorageException>(
                () => RaftRecovery.RecoverSurvivor(new RecoveryPlan { StatePath = _folder.StatePath }, new CommandListStateMachine())).Message,
            StringComparison.Ordinal);
        Assert.Empty(_folder.Inventory());
    }

    [Fact]
    public void An_interrupted_recovery_prevents_startup_and_the_next_run_completes_it()
    {
        _folder.Write(2);
        Recover();
        Directory.Move(_folder.NodePath, _folder.NodePath + "%recovered");

        Assert.Contains(
            "not finished", Assert.Throws<NodeStorageException>(() => _folder.Open()).Message, StringComparison.Ordinal);
        RecoveredNode ended = Recover();

        Assert.Equal(RecoveryFolderFixture.Founding.Id, ended.Former);
        Assert.Equal(["line 1", "line 2"], _folder.Load().State.Lines);
    }

    private RecoveredNode Recover() => RaftRecovery.RecoverSurvivor(_folder.Plan, new CommandListStateMachine());
}
