using Catga.Raft.Tests.Processes.Harness;
using Catga.Raft.Tests.Processes.Oracle;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Processes.Membership;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class StateLossRecoveryTests
{
    // MemberReplacementAndRemovalTests checks the same more quickly, so this runs only in eng/faults.
    [Fact(Explicit = true)]
    public async Task A_wiped_node_is_replaced_by_its_new_incarnation_under_load()
    {
        await using MultiProcessRaftCluster cluster = await MultiProcessRaftCluster.StartAsync();
        WriteHistoryChecker history = new();
        await using WriteLoadGenerator writers = WriteLoadGenerator.Start(cluster, history);
        await writers.ProgressAsync();
        ClusterNode wiped = await cluster.FollowerAsync();
        string former = (await wiped.Client.StatusAsync())!.Incarnation!;

        await wiped.Process!.KillAsync();
        wiped.Wipe();
        await wiped.StartAsync();

        await Poll.UntilAsync(
            "the wiped node votes again, as another",
            async () => await wiped.Client.StatusAsync() is { Phase: "Member" } status
                && status.Incarnation != former && status.Voters.Contains(wiped.Name));
        await writers.ProgressAsync();
        await writers.StopAsync();
        await history.ProveAsync(cluster);
    }

    // SnapshotAndNodeFailureTests and the simulation check the same more quickly, so this runs only in eng/faults.
    [Fact(Explicit = true)]
    public async Task A_node_that_lags_beyond_the_logs_start_is_brought_back_by_a_snapshot()
    {
        await using MultiProcessRaftCluster cluster = await MultiProcessRaftCluster.StartAsync(("SnapshotEveryEntries", "300"));
        WriteHistoryChecker history = new();
        await using WriteLoadGenerator writers = WriteLoadGenerator.Start(cluster, history, count: 32);
        await writers.ProgressAsync();
        ClusterNode lagging = await cluster.FollowerAsync();
        await lagging.Process!.KillAsync();

        await writers.ProgressAsync(writes: 2000);
        await lagging.StartAsync();

        await writers.StopAsync();
        await history.ProveAsync(cluster);
        Assert.Contains(
            "A snapshot from the leader", ChildProcess.ReadLog(lagging.Log), StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task An_operator_re_forms_the_cluster_after_two_of_three_nodes_lose_their_state()
    {
        await using MultiProcessRaftCluster cluster = await MultiProcessRaftCluster.StartAsync();
        WriteHistoryChecker history = new();
        await using WriteLoadGenerator writers = WriteLoadGenerator.Start(cluster, history);
        await writers.ProgressAsync();
        await writers.StopAsync();
        await cluster.SettleAsync();
        ClusterNode survivor = cluster.Nodes[0];
        string former = (await survivor.Client.StatusAsync())!.Cluster!;

        await Task.WhenAll(cluster.Nodes.Select(node => node.Process!.KillAsync()));
        cluster.Nodes[1].Wipe();
        cluster.Nodes[2].Wipe();
        foreach (ClusterNode node in cluster.Nodes)
            await node.StartAsync();

        await Poll.UntilAsync(
            "the survivor says that state is lost",
            async () => await survivor.Client.StatusAsync() is { Phase: "StateLost" });
        ClientWrite refused = await survivor.Client.CountAsync(WriteLoadGenerator.Key, "too-early");
        history.Add(refused);
        Assert.Equal(WriteOutcome.Refused, refused.Outcome);
        Assert.Null(await survivor.Client.OrderAsync(HttpMethod.Post, "/reform"));
        await Poll.UntilAsync("all three vote in the new cluster", async () =>
            await survivor.Client.StatusAsync() is { IsLeader: true } status
            && status.Cluster != former && status.Voters.Count() == 3);

        await using WriteLoadGenerator again = WriteLoadGenerator.Start(cluster, history);
        await again.ProgressAsync();
        await again.StopAsync();
        await history.ProveAsync(cluster);
    }
}
