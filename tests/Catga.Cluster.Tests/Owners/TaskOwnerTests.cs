using Catga.Cluster.Tests.Testing;
using Catga.Testing;

namespace Catga.Cluster.Tests.Owners;

public sealed class TaskOwnerTests
{
    private static CancellationToken Canceled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_query_follows_its_key_to_another_node(bool isKilled)
    {
        await using TestCluster cluster = await Chargers.StartAsync();
        TestNode owner = (await cluster.SpreadKeysAsync<Meter>())["north"];
        await AssertOwnerAsync(cluster, owner);

        if (isKilled)
            cluster.Kill(owner);
        else
            await cluster.StopAsync(owner);

        await AssertOwnerAsync(cluster, (await cluster.SpreadKeysAsync<Meter>())["north"]);
    }

    [Fact]
    public async Task A_query_waits_while_its_key_is_paused()
    {
        await using TestCluster cluster = await Chargers.StartAsync();
        TestNode owner = (await cluster.SpreadKeysAsync<Meter>())["north"];
        Assert.True((await owner.Control().PauseKeyAsync(nameof(Meter), "north", Canceled)).IsSuccess);

        Task<CatgaResult<string>> refused = owner.SendAsync(new ReadMeter("north"), Canceled);
        await cluster.AdvanceUntilAsync(() => refused.IsCompleted);
        Task<CatgaResult<string>> waiting = cluster.Nodes.First(node => node != owner).SendAsync(new ReadMeter("north"), Canceled);
        Assert.True((await owner.Control().ResumeKeyAsync(nameof(Meter), "north", Canceled)).IsSuccess);

        Assert.Equal(ClusterErrorCodes.NoOwner, (await refused).Error?.Code);
        Assert.Equal($"north on {owner.Name}", (await waiting).Value);
    }

    [Fact]
    public async Task A_key_that_the_task_does_not_list_is_refused_at_once()
    {
        await using TestCluster cluster = await Chargers.StartAsync();

        CatgaError? error = (await cluster.Nodes[1].SendAsync(new ReadMeter("west"), Canceled)).Error;

        Assert.Equal(ClusterErrorCodes.NoOwner, error?.Code);
        Assert.StartsWith("No node runs the key 'west' of Meter, and AddSingletonTasks does not list it.", error?.Message);
    }

    private static async Task AssertOwnerAsync(TestCluster cluster, TestNode owner)
    {
        foreach (TestNode node in cluster.Nodes)
            Assert.Equal($"north on {owner.Name}", (await node.SendAsync(new ReadMeter("north"), Canceled)).Value);
    }
}
