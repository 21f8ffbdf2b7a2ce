using Catga.Testing;
using Catga.TestKit.Network;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

/// <summary>A run with <c>CATGA_REPLY_DELAY_SEED</c> would prove nothing if its nodes did not get the delays.</summary>
public sealed class ReplyDelayInstallationTests
{
    [Fact]
    public async Task Each_node_delays_its_replies_only_in_a_run_with_a_seed()
    {
        bool hasSeed = Environment.GetEnvironmentVariable("CATGA_REPLY_DELAY_SEED") is { Length: > 0 };

        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddCatga(), nodes: 2, TestContext.Current.CancellationToken);

        Assert.All(cluster.Nodes, node =>
            Assert.Equal(hasSeed, node.Services.GetServices<IStartupFilter>().OfType<ReplyDelays>().Any()));
    }
}
