namespace OrderSystem.Tests.Clusters.Restarts;

[Trait("Kind", "RealTime")]
public sealed class StartupJitProfileTests
{
    /// <summary>.NET compiles in advance only if there are several processors.</summary>
    [Fact]
    public async Task A_node_that_stops_keeps_a_list_of_the_methods_to_compile_at_its_next_start()
    {
        Assert.SkipWhen(Environment.ProcessorCount == 1, "There is only one processor.");
        await using OrderCluster cluster = await OrderCluster.StartAsync(isPersistent: true, size: 1);
        OrderNode node = cluster.Nodes[0];

        await node.TerminateAsync();

        Assert.True(File.Exists(cluster.StateOf(node) + "%methods"));
    }
}
