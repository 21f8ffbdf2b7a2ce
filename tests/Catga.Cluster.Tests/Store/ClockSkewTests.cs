using Catga.Cluster.Tests.Clusters;
using Catga.Store;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Store;

/// <summary>Three real nodes in this process. The clock of one node is two days ahead.</summary>
[Trait("Kind", "Elections")]
public sealed class ClockSkewTests
{
    private static readonly TimeSpan TwoDays = TimeSpan.FromDays(2);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact(Timeout = 120_000)]
    public async Task A_leader_whose_clock_is_two_days_ahead_removes_no_idempotency_key()
    {
        bool isFirst = true;
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(3, builder =>
        {
            if (isFirst)
                builder.Services.AddSingleton<TimeProvider>(new SkewedClock { Skew = TwoDays });
            isFirst = false;
            builder.Services.AddReplicatedStore().AddShop();
        });
        (WebApplication wrong, WebApplication right) = (cluster.Nodes[0], cluster.Nodes[1]);
        Buy command = new(Guid.NewGuid(), "tea");

        string first = await SendAsync(cluster, right, command);
        string other = await SendAsync(cluster, wrong, new Buy(Guid.NewGuid(), "tea"));
        string repeatAtWrong = await SendAsync(cluster, wrong, command);
        string repeatAtRight = await SendAsync(cluster, right, command);

        Assert.Equal(("sold 1", "sold 2"), (first, other));
        Assert.Equal(("sold 1", "sold 1"), (repeatAtWrong, repeatAtRight));
        Assert.Contains(
            cluster.Log.Lines,
            line => line.Contains("node's clock differs by 2.", StringComparison.Ordinal));
    }

    /// <summary>Makes a node the leader and sends a command to it.</summary>
    private static async Task<string> SendAsync(InProcessRaftCluster cluster, WebApplication node, Buy command)
    {
        WebApplication leader = await cluster.LeaderAsync();
        if (leader != node)
        {
            string name = InProcessRaftCluster.CoordinatorOf(node).NodeId;
            Assert.Null((await InProcessRaftCluster.CoordinatorOf(leader).HandOverAsync(name, TestToken).InTimeAsync()).Error);
            Assert.Same(node, await cluster.LeaderAsync());
        }

        return (await InProcessRaftCluster.MediatorOf(node).SendAsync(command, TestToken).InTimeAsync()).Value;
    }
}
