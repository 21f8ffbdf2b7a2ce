using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Database.Tests.Locking;

/// <summary>Processes whose thread pools are starved.</summary>
[Trait("Kind", "RealTime")]
public sealed class ThreadPoolStarvationTests(DatabaseServersFixture servers)
{
    [Theory]
    [InlineData(Engine.Raft)]
    [InlineData(Engine.PostgreSql)]
    public async Task A_leader_whose_thread_pool_is_starved_keeps_its_leadership_and_all_locks(Engine engine)
    {
        string[] lease = engine == Engine.Raft ? [] : ["Cluster__Lease=00:00:04"];
        await using LockTestProcessCluster cluster =
            await LockTestProcessCluster.CreateAsync(engine, servers, [.. LockTestProcessCluster.ShortTimes, .. lease]);
        NodeProcess leader = await cluster.StartAsync();
        await cluster.HoldAsync(cluster.Except(leader)[0], "far");
        await cluster.HoldAsync(leader = await cluster.LeaderAsync(), "near");

        Assert.True(await leader.PostAsync("/freeze/4"));
        await cluster.AwaitAsync("thawed", "pool");

        Assert.Same(leader, await cluster.LeaderAsync());
        Assert.DoesNotContain(cluster.Notes, note => note.What == "lost");
        await cluster.AwaitLogAsync(leader, "The thread pool is starved");
    }

    [Fact]
    public async Task A_single_node_does_not_log_lost_leadership_at_shutdown_after_its_thread_pool_was_starved()
    {
        await using LockTestProcessCluster cluster = await LockTestProcessCluster.CreateAsync(Engine.PostgreSql, servers, []);
        NodeProcess node = cluster.Nodes[0];
        node.Start();
        await node.UntilAsync("it leads", async () => await node.FindLeaderAsync() == node.Endpoint);
        Assert.True(await node.PostAsync("/freeze/1"));
        await cluster.AwaitAsync("thawed", "pool");

        await node.TerminateAsync();

        Assert.DoesNotContain("lost its leadership", node.ReadLog(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_whose_thread_pool_is_starved_reconnects_to_its_database()
    {
        await using LockTestProcessCluster cluster = await LockTestProcessCluster.CreateAsync(Engine.PostgreSql, servers, []);
        NodeProcess leader = await cluster.StartAsync();
        await cluster.HoldAsync(leader, "near");

        Assert.True(await leader.PostAsync("/freeze/14"));
        await cluster.AwaitLogAsync(leader, "The thread pool is starved");
        await cluster.EndSessionsAsync();
        await cluster.AwaitAsync("thawed", "pool");

        Assert.Empty(cluster.Find("lost", "near"));
        Assert.Same(leader, await cluster.LeaderAsync());
    }

    [Theory]
    [InlineData(Engine.Raft)]
    public async Task An_import_with_Parallel_ForEach_finishes(Engine engine)
    {
        await using LockTestProcessCluster cluster = await LockTestProcessCluster.CreateAsync(engine, servers, ["ImportSeconds=10"]);
        await cluster.StartAsync();

        await cluster.OrderImportAsync();
        await Poll.UntilAsync("the import ends or is repeated", () => Task.FromResult(
            cluster.Find("finished", "import").Length > 0 || cluster.Find("began", "import").Length > 3));

        int begun = cluster.Find("began", "import").Length;
        TestContext.Current.SendDiagnosticMessage($"{engine}: the import began {begun} times");
        Assert.InRange(begun, 1, 3);
    }

    // The loop runs on a follower and on the leader in turn.
    [Theory]
    [InlineData(Engine.PostgreSql)]
    public async Task A_loop_with_Parallel_ForEach_keeps_its_lock(Engine engine)
    {
        for (int round = 0; round < 2; round++)
        {
            await using LockTestProcessCluster cluster = await LockTestProcessCluster.CreateAsync(engine, servers, []);
            NodeProcess leader = await cluster.StartAsync();

            Assert.True(await (round % 2 == 0 ? cluster.Except(leader)[0] : leader).PostAsync("/hold/loop/10"));
            await cluster.AwaitAsync("held", "loop");
            Assert.True(await cluster.Except(leader)[1].PostAsync("/hold/loop/0"));
            Note end = await Poll.UntilAsync("the loop ends", () =>
                Task.FromResult(cluster.Notes.FirstOrDefault(note => note.What is "kept" or "lost")));

            Assert.Equal("kept", end.What);
            Assert.Single(cluster.Find("held", "loop"));
        }
    }

    [Theory]
    [InlineData(Engine.Raft)]
    public async Task A_holder_whose_thread_pool_stays_starved_is_notified_before_a_rival_gets_its_lock(Engine engine)
    {
        await using LockTestProcessCluster cluster = await LockTestProcessCluster.CreateAsync(engine, servers, []);
        NodeProcess[] followers = cluster.Except(await cluster.StartAsync());
        await cluster.HoldAsync(followers[0], "door");
        Assert.True(await followers[1].PostAsync("/hold/door/0"));

        Assert.True(await followers[0].PostAsync("/freeze/100"));
        await cluster.AwaitAsync("held", "door", times: 2);

        Assert.Equal(["held", "lost", "held"], cluster.Notes.Select(note => note.What));
        await cluster.AwaitLogAsync(followers[0], "lost the lock door while its thread pool was starved");
    }

    [Theory]
    [InlineData(Engine.Raft)]
    [InlineData(Engine.PostgreSql)]
    public async Task A_leader_whose_thread_pool_stays_starved_is_replaced(Engine engine)
    {
        await using LockTestProcessCluster cluster = await LockTestProcessCluster.CreateAsync(engine, servers, ["ImportSeconds=1"]);
        NodeProcess leader = await cluster.StartAsync();

        Assert.True(await leader.PostAsync("/freeze/100"));
        await cluster.AwaitLogAsync(leader, "The thread pool is starved");
        await cluster.OrderImportAsync();
        await cluster.AwaitAsync("finished", "import");

        Assert.Empty(cluster.Find("thawed", "pool"));
        await cluster.AwaitLogAsync(leader, "lost its leadership while its thread pool was starved");
    }
}
