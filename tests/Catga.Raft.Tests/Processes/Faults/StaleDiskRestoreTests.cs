using Catga.Raft.Tests.Processes.Harness;
using Catga.Raft.Tests.Processes.Oracle;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Processes.Faults;

/// <summary>
/// Somebody restores the folder of one node from a copy that is older than what the node has acknowledged since.
/// </summary>
[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class StaleDiskRestoreTests
{
    [Fact(Explicit = true)]
    public async Task A_restored_node_gets_its_missing_entries_from_the_current_leader()
    {
        await using MultiProcessRaftCluster cluster = await MultiProcessRaftCluster.StartAsync();
        WriteHistoryChecker history = new();
        ClusterNode restored = await CopyAFollowerAsync(cluster, history);
        await WriteAsync(cluster, history);

        await restored.Process!.KillAsync();
        restored.RestoreCopy();
        await restored.StartAsync();

        await history.ProveAsync(cluster);
        Assert.Contains(
            "was restored from an older copy", ChildProcess.ReadLog(restored.Log), StringComparison.Ordinal);
    }

    // StaleDiskTests and the simulation check the same more quickly, so this runs only in eng/faults.
    [Fact(Explicit = true)]
    public async Task No_write_is_lost_when_a_restored_node_and_a_lagging_node_rejoin_a_node_that_has_all_writes()
    {
        for (int round = 0; round < IterationCount.Of(brief: 1, extended: 1, soak: 20); round++)
        {
            await using MultiProcessRaftCluster cluster = await MultiProcessRaftCluster.StartAsync();
            WriteHistoryChecker history = new();
            (_, ClusterNode restored, ClusterNode absent) = await AcknowledgeWithoutOneAsync(cluster, history);

            await restored.Process!.KillAsync();
            restored.RestoreCopy();
            await Task.WhenAll(restored.StartAsync(), absent.StartAsync());

            await history.ProveAsync(cluster);
        }
    }

    // StaleDiskTests checks the same more quickly, so this runs only in eng/faults.
    /// <summary>The only node that still has the writes is down, so their loss is unavoidable.</summary>
    [Fact(Explicit = true)]
    public async Task Only_the_node_whose_committed_entries_were_replaced_stops_and_reports_its_folder()
    {
        for (int round = 0; round < IterationCount.Of(brief: 1, extended: 1, soak: 10); round++)
        {
            await using MultiProcessRaftCluster cluster = await MultiProcessRaftCluster.StartAsync();
            (ClusterNode leader, ClusterNode restored, ClusterNode absent) =
                await AcknowledgeWithoutOneAsync(cluster, new WriteHistoryChecker());
            await Task.WhenAll(leader.Process!.KillAsync(), restored.Process!.KillAsync());
            restored.RestoreCopy();
            await Task.WhenAll(restored.StartAsync(), absent.StartAsync());
            WriteHistoryChecker later = new();
            await using WriteLoadGenerator writers = WriteLoadGenerator.Start(cluster, later);
            await writers.ProgressAsync();

            leader.Launch();

            await Poll.UntilAsync("the node has stopped", () => !leader.IsRunning);
            Assert.Contains(
                $"Delete the folder {leader.StatePath}{Path.DirectorySeparatorChar}",
                ChildProcess.ReadLog(leader.Log),
                StringComparison.Ordinal);
            await writers.ProgressAsync();
            leader.Wipe();
            await leader.StartAsync();
            await writers.ProgressAsync();
            await writers.StopAsync();
            await later.ProveAsync(cluster);
        }
    }

    private static async Task<ClusterNode> CopyAFollowerAsync(MultiProcessRaftCluster cluster, WriteHistoryChecker history)
    {
        await WriteAsync(cluster, history);
        ClusterNode follower = await cluster.FollowerAsync();
        await follower.Process!.KillAsync();
        follower.CopyState();
        await follower.StartAsync();
        await cluster.SettleAsync();
        return follower;
    }

    /// <summary>
    /// Copies the folder of a follower, then stops another node and lets the remaining two acknowledge writes.
    /// </summary>
    private static async Task<(ClusterNode Leader, ClusterNode Copied, ClusterNode Absent)> AcknowledgeWithoutOneAsync(
        MultiProcessRaftCluster cluster, WriteHistoryChecker history)
    {
        ClusterNode copied = await CopyAFollowerAsync(cluster, history);
        ClusterNode leader = await cluster.LeaderAsync(other: copied);
        ClusterNode absent = cluster.Nodes.Single(node => node != leader && node != copied);
        await absent.Process!.KillAsync();
        await WriteAsync(cluster, history);
        return (leader, copied, absent);
    }

    private static async Task WriteAsync(MultiProcessRaftCluster cluster, WriteHistoryChecker history)
    {
        await using WriteLoadGenerator writers = WriteLoadGenerator.Start(cluster, history);
        await writers.ProgressAsync();
        await writers.StopAsync();
    }
}
