using Catga.Cluster.Tests.Testing;
using Catga.Testing;
using Catga.TestKit.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Owners;

public sealed class KeyedTaskRequestRoutingTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_query_follows_its_key_to_another_node(bool isKilled)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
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
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TestNode owner = (await cluster.SpreadKeysAsync<Meter>())["north"];
        Assert.True((await owner.Control().PauseKeyAsync(nameof(Meter), "north", TestToken)).IsSuccess);

        Task<CatgaResult<string>> refused = owner.SendAsync(new ReadMeter("north"), TestToken);
        await cluster.RunUntilAsync(() => refused.IsCompleted);
        Task<CatgaResult<string>> waiting = cluster.Nodes.First(node => node != owner).SendAsync(new ReadMeter("north"), TestToken);
        Assert.True((await owner.Control().ResumeKeyAsync(nameof(Meter), "north", TestToken)).IsSuccess);

        Assert.Equal(ClusterErrorCodes.NoOwner, (await refused).Error?.Code);
        Assert.Equal($"north on {owner.Name}", (await waiting).Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_error_for_a_paused_key_mentions_the_pause_and_a_wait_causes_a_warning(bool rejects)
    {
        using LogLineRecorder log = new();
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 2, services => services
            .Configure<KeyedTaskOptions>(options => options.RejectsCommandsWhilePaused = rejects)
            .AddLogging(logging => logging.AddProvider(log)));
        TestNode owner = (await cluster.SpreadKeysAsync<Meter>())["north"];
        Assert.True((await owner.Control().PauseKeyAsync(nameof(Meter), "north", TestToken)).IsSuccess);

        // A waiting command is sent on the owner, because another node's last attempt could be in transit at the deadline.
        TestNode sender = rejects ? cluster.Nodes.First(node => node != owner) : owner;
        long start = cluster.Clock.GetTimestamp();
        Task<CatgaResult<string>> refused = sender.SendAsync(new ReadMeter("north"), TestToken);
        await cluster.RunUntilAsync(() => refused.IsCompleted);

        Assert.Equal(rejects, cluster.Clock.GetElapsedTime(start) < TimeSpan.FromSeconds(10));
        Assert.Equal(ClusterErrors.NoOwner("An operator has paused the key 'north' of Meter."), (await refused).Error);
        Assert.Equal(!rejects, log.Lines.Any(line => line.Contains("CATGA7940", StringComparison.Ordinal)));
        Assert.True((await owner.Control().ResumeKeyAsync(nameof(Meter), "north", TestToken)).IsSuccess);
        await AssertOwnerAsync(cluster, owner);
    }

    [Fact]
    public async Task A_key_that_the_task_does_not_list_is_refused_at_once()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();

        CatgaError? error = (await cluster.Nodes[1].SendAsync(new ReadMeter("west"), TestToken)).Error;

        Assert.Equal(ClusterErrorCodes.NoOwner, error?.Code);
        Assert.StartsWith("No node runs the key 'west' of Meter, and AddSingletonTasks does not list it.", error?.Message);
    }

    private static async Task AssertOwnerAsync(TestCluster cluster, TestNode owner)
    {
        foreach (TestNode node in cluster.Nodes)
            Assert.Equal($"north on {owner.Name}", (await node.SendAsync(new ReadMeter("north"), TestToken)).Value);
    }
}
