using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Raft.Hosting;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Options;

namespace Catga.Service.Tests.Clusters;

public sealed class ElectionTimeoutSettingsTests
{
    [Fact]
    public void Every_usual_pair_of_times_is_valid_and_keeps_its_election_timeout()
    {
        for (int timeout = 100; timeout <= 300; timeout += 25)
        {
            for (int heartbeat = 25; heartbeat <= 200; heartbeat += 25)
            {
                (TimeSpan, TimeSpan) times = (TimeSpan.FromMilliseconds(timeout), TimeSpan.FromMilliseconds(heartbeat));
                using ServiceProvider services = new ServiceCollection()
                    .AddCatgaCluster(cluster => (cluster.ElectionTimeout, cluster.HeartbeatInterval) = times)
                    .BuildServiceProvider();

                RaftHostOptions node = services.Get<IOptions<RaftHostOptions>>().Value;

                Assert.Equal(timeout, node.ElectionTimeout.Milliseconds);
                Assert.Equal(int.Min(heartbeat, timeout / 3), node.HeartbeatInterval.Milliseconds);
            }
        }
    }

    [Theory]
    [InlineData("150", "050", null)]
    [InlineData("150", "100", "50")]
    [InlineData("200", "100", "66.7")]
    [InlineData("100", "050", "33.3")]
    [InlineData("300", "200", "100")]
    [InlineData("100", "200", "33.3")]
    public async Task A_node_leads_and_logs_a_heartbeat_interval_that_it_has_shortened(string timeout, string heartbeat, string? used)
    {
        await using TestService node = new($"Cluster:ElectionTimeout=00:00:00.{timeout}", $"Cluster:HeartbeatInterval=00:00:00.{heartbeat}")
        {
            Register = static services => services.AddCatgaCluster(),
        };

        await node.StartAsync();

        await node.Services.Get<IClusterCoordinator>().WaitForLeadershipAsync(Deadline.Token);
        if (used is null)
            Assert.DoesNotContain("heartbeat interval of", node.Log, StringComparison.Ordinal);
        else
            Assert.Contains($"timeout of {timeout} ms and a heartbeat interval of {used} ms", node.Log, StringComparison.Ordinal);
    }
}
