using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class SnapshotAndNodeFailureTests
{
    [Fact]
    public async Task Snapshots_are_taken_and_a_restart_begins_with_the_newest()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.SnapshotEveryEntries = 10, "a");
        InProcessRaftNode only = cluster["a"];
        string[] lines = [.. Enumerable.Range(0, 25).Select(number => $"{number}")];
        foreach (string line in lines)
            await cluster.WriteAsync(line);
        await Poll.UntilAsync(() => only.Disk.Snapshots >= 1, cluster.Describe);
        await only.KillAsync();

        await only.StartAsync();

        await cluster.HaveAsync(lines);
        Assert.Equal(1, only.State.Restored);
    }

    [Fact]
    public async Task Stopping_a_node_while_it_writes_a_snapshot_is_not_a_failure()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.SnapshotEveryEntries = 10, "a");
        InProcessRaftNode only = cluster["a"];
        only.State.HasEndlessSnapshots = true;
        for (int number = 0; number < 10; number++)
            await cluster.WriteAsync($"{number}");
        await Poll.UntilAsync(() => only.State.SnapshotBegun.IsSet, cluster.Describe);

        await only.KillAsync();

        Assert.IsType<OperationCanceledException>(only.State.SnapshotEnd);
        Assert.Equal(0, only.Disk.Snapshots);
        Assert.Equal(0, only.Lifetime.Stops);
    }

    [Fact]
    public async Task A_node_that_joins_a_cluster_with_snapshots_receives_a_snapshot()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options =>
        {
            options.SnapshotEveryEntries = 5;
            options.PersistentStatePath = null;
        });
        string[] lines = [.. Enumerable.Range(0, 20).Select(number => $"{number}")];
        foreach (string line in lines)
            await cluster.WriteAsync(line);
        InProcessRaftNode lost = cluster.Nodes.First(node => node != cluster.Leader);
        await lost.KillAsync();
        lost.Wipe();

        await lost.StartAsync();

        await cluster.HaveAsync(lines);
        Assert.Equal(1, lost.State.Restored);
    }

    [Fact]
    public async Task An_entry_that_cannot_be_applied_stops_the_node_and_is_reported()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = cluster["a"];
        LogIndex before = (await cluster.WriteAsync("one")).Index;

        ProposalOutcome outcome = await only.ProposeAsync("throw");

        Assert.IsType<ProposalOutcome.Unknown>(outcome);
        await Poll.UntilAsync(() => only.Status.Phase == ClusterPhase.Failed, cluster.Describe);
        await Poll.UntilAsync(() => only.Lifetime.Stops == 1, cluster.Describe);
        Assert.Null(only.Host.Leadership);
        Assert.True(cluster.Log.Has($"Entry {before.Next} could not be applied"));
        ProposalOutcome later = await only.ProposeAsync("two");
        Assert.Equal(RefusalReason.Stopped, Assert.IsType<ProposalOutcome.Refused>(later).Refusal.Reason);
    }

    [Fact]
    public async Task A_disk_that_fails_stops_the_node_and_nothing_is_acknowledged_afterwards()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = cluster["a"];
        only.Disk.FailsToSync = true;

        ProposalOutcome[] outcomes =
            await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => only.ProposeAsync("one").AsTask()));

        Assert.DoesNotContain(outcomes, outcome => outcome is ProposalOutcome.Applied);
        Assert.Contains(outcomes, outcome => outcome is ProposalOutcome.Unknown);
        Assert.Empty(only.State.Lines);
        await Poll.UntilAsync(() => only.Status.Phase == ClusterPhase.Failed, cluster.Describe);
        await Poll.UntilAsync(
            () => cluster.Log.Has("No space left on device"),
            cluster.Describe);
    }

    [Fact]
    public async Task A_pending_read_ends_when_the_node_fails()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = cluster["a"];
        LogIndex last = only.Status.Raft!.LastIndex;
        only.State.Gate.Reset();
        Task<ProposalOutcome> first = only.ProposeAsync("wait").AsTask();
        Task<ProposalOutcome> second = only.ProposeAsync("throw").AsTask();
        await Poll.UntilAsync(() => only.Status.Raft!.CommitIndex >= last + 2, cluster.Describe);
        Task<Refusal?> read = only.Host.AwaitReadIndexAsync(Deadline.Token).AsTask();

        only.State.Gate.Set();

        Assert.IsType<ProposalOutcome.Applied>(await first);
        Assert.IsType<ProposalOutcome.Unknown>(await second);
        Assert.NotNull(await read);
    }

    [Fact]
    public async Task The_folder_of_another_node_is_rejected_and_both_names_are_reported()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        await cluster["a"].StopAsync();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => cluster["a"].StartAsync(options => options.NodeId = "b"));

        Assert.Contains("node a", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("this node is b", refusal.Message, StringComparison.Ordinal);
    }
}
