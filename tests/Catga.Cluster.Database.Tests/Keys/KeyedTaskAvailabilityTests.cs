using System.Diagnostics;
using Catga.Cluster.Database.Tests.Locking;
using Catga.Cluster.Database.Tests.Servers;
using Catga.TestKit.Databases;
using Catga.TestKit.Engines;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using static Catga.Cluster.Database.Tests.Keys.KeyedTaskRecordReader;

namespace Catga.Cluster.Database.Tests.Keys;

/// <summary>
/// Keys in real processes with default settings, while nodes fail and are drained. <c>LockExpirySimulationTests</c>,
/// <c>KeyPlacementTests</c> and <c>NodeDrainAndKeyControlTests</c> check the rules faster.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class KeyedTaskAvailabilityTests(DatabaseServersFixture servers, EtcdServer etcd)
{
    private const int Keys = 60;

    [Theory]
    [InlineData(Engine.Etcd)]
    [InlineData(Engine.Kubernetes)]
    [InlineData(Engine.PostgreSql)]
    public async Task No_key_or_lock_of_another_node_stops_when_the_leader_is_killed_or_freezes(Engine engine)
    {
        await using KubernetesServer? server = engine == Engine.Kubernetes ? await KubernetesServer.StartAsync() : null;
        await using LockTestProcessCluster cluster = await StartAsync(engine, server);
        for (int round = 0; round < IterationCount.Of(2, benchmark: 6); round++)
        {
            (NodeProcess leader, bool freezes) = (await cluster.LeaderAsync(), round % 2 == 1);
            await cluster.HoldAsync(cluster.Except(leader)[0], $"lock-{round}");

            double seconds = await InterruptAsync(cluster, leader, freezes);

            Assert.Empty(cluster.Find("lost", $"lock-{round}"));
            Report($"{engine}: the leader {(freezes ? "freezes" : "is killed")}; its keys run after {seconds:0.0} s");
        }

        for (int round = 0; round < IterationCount.Of(1, benchmark: 3); round++)
        {
            double seconds = await InterruptAsync(cluster, cluster.Except(await cluster.LeaderAsync())[0], freezes: false);
            Report($"{engine}: a follower is killed; its keys run after {seconds:0.0} s");
        }
    }

    [Theory]
    [InlineData(Engine.Raft)]
    public async Task Draining_a_node_under_load_fails_no_command_and_moves_its_keys_within_five_seconds(Engine engine)
    {
        await using LockTestProcessCluster cluster = await StartAsync(engine);
        using CancellationTokenSource finished = new();
        Task<(int Sent, int Failed)>[] clients = [.. cluster.Nodes.Concat(cluster.Nodes).Select(node => SendAsync(node, finished.Token))];

        foreach (bool leads in (bool[])[false, true])
        {
            NodeProcess leader = await cluster.LeaderAsync();
            NodeProcess node = leads ? leader : cluster.Except(leader)[0];
            long start = Stopwatch.GetTimestamp();
            Assert.True(await node.PostAsync("/drain"));
            await AwaitSpreadAsync(cluster, cluster.Except(node), Keys);

            double seconds = Seconds(start, Since(cluster, start, "began")[^1]);
            Report($"{engine}: {(leads ? "the leader" : "a follower")} is drained; its keys run after {seconds:0.0} s");
            Assert.InRange(seconds, 0, 5);
            await cluster.LeaderAsync(except: node);
            Assert.All(Since(cluster, start, "cancelled"), note => Assert.True(IsOn(note, node), $"{note} has stopped."));
            Assert.True(await node.PostAsync("/resume"));
            await AwaitSpreadAsync(cluster, cluster.Nodes, Keys);
        }

        await finished.CancelAsync();
        (int Sent, int Failed)[] results = await Task.WhenAll(clients);
        Report($"{engine}: {results.Sum(each => each.Sent)} commands");
        Assert.Equal(0, results.Sum(each => each.Failed));
    }

    [Fact]
    public async Task The_keys_return_from_a_third_node_whose_task_always_throws_and_then_stay()
    {
        await using LockTestProcessCluster cluster = await StartAsync(Engine.PostgreSql);
        await cluster.Nodes[2].TerminateAsync();
        NodeProcess[] healthy = [.. cluster.Nodes.Take(2)];
        await AwaitSpreadAsync(cluster, healthy, Keys);

        long joined = Stopwatch.GetTimestamp();
        await cluster.AwaitLogAsync(cluster.Join("LacksPassword"), "keeps failing on this node");
        await AwaitSpreadAsync(cluster, healthy, Keys);
        long returned = Stopwatch.GetTimestamp();
        await Poll.LastAsync(TimeSpan.FromSeconds(IterationCount.Of(20, benchmark: 60)));

        Note[] moved = Since(cluster, joined, "began");
        Report($"{moved.Length} keys were interrupted, and all ran {Seconds(joined, moved[^1]):0.0} s after the node started");
        Assert.InRange(Seconds(joined, moved[^1]), 0, 60);
        Assert.Empty(Since(cluster, returned, "cancelled"));
    }

    private static async Task<(int Sent, int Failed)> SendAsync(NodeProcess node, CancellationToken cancellationToken)
    {
        (int sent, int failed) = (0, 0);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(10));
        for (; !cancellationToken.IsCancellationRequested; sent++)
        {
            failed += await node.PostAsync("/echo") ? 0 : 1;
            await timer.WaitForNextTickAsync(CancellationToken.None);
        }

        return (sent, failed);
    }

    /// <summary>Ends or freezes a node, checks that only its keys stop, and brings it back.</summary>
    /// <returns>The seconds until all its keys ran on the other nodes.</returns>
    private static async Task<double> InterruptAsync(LockTestProcessCluster cluster, NodeProcess node, bool freezes)
    {
        long start = Stopwatch.GetTimestamp();
        if (freezes)
            node.Pause();
        else
            await node.KillAsync();
        await AwaitSpreadAsync(cluster, cluster.Except(node), Keys);

        Assert.Empty(Since(cluster, start, "cancelled"));
        double seconds = Seconds(start, Since(cluster, start, "began")[^1]);
        if (freezes)
            node.Resume();
        else
            node.Start();
        await AwaitSpreadAsync(cluster, cluster.Nodes, Keys);
        return seconds;
    }

    private async Task<LockTestProcessCluster> StartAsync(Engine engine, KubernetesServer? server = null)
    {
        string keys = $"Keys={Keys}";
        LockTestProcessCluster cluster = engine switch
        {
            Engine.Etcd => LockTestProcessCluster.WithLeases([keys, $"Etcd={etcd.Address}"], wrapper: []),
            Engine.Kubernetes => LockTestProcessCluster.WithLeases(
                [keys, .. server!.Variables.Select(each => $"{each.Key}={each.Value}")], server.AsInPod),
            _ => await LockTestProcessCluster.CreateAsync(engine, servers, [keys, $"HasStore={engine == Engine.Raft}"]),
        };
        try
        {
            await cluster.StartAsync();
            await AwaitSpreadAsync(cluster, cluster.Nodes, Keys);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }
}
