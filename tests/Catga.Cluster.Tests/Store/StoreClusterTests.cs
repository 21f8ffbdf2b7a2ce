using System.Collections.Concurrent;
using System.Diagnostics;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Clusters;
using Catga.Store;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Store;

/// <summary>The store with several real nodes in this process.</summary>
[Trait("Kind", "Elections")]
public sealed class StoreClusterTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact(Timeout = 120_000)]
    public async Task A_command_to_any_node_is_committed_once_visible_on_every_node_and_published_by_the_leader()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(3, Configure);
        WebApplication leader = await cluster.LeaderAsync();
        WebApplication follower = cluster.Nodes.First(node => node != leader);
        Buy command = new(Guid.NewGuid(), "tea");

        CatgaResult<string> reply = await Send(follower, command);
        CatgaResult<string> repeat = await Send(leader, command);
        CatgaResult<string> other = await Send(leader, new Buy(Guid.NewGuid(), "tea"));

        Assert.Equal("sold 1", reply.Value);
        Assert.Equal("sold 1", repeat.Value);
        Assert.Equal("sold 2", other.Value);
        foreach (WebApplication node in cluster.Nodes)
            Assert.Equal("2", (await InProcessRaftCluster.MediatorOf(node).SendAsync(new Look("tea"), TestToken).InTimeAsync()).Value);
        Listener heard = leader.Services.GetRequiredService<Listener>();
        await Poll.UntilAsync("two notifications on the leader", () => heard.Times.Count == 2);
    }

    private static Task<CatgaResult<string>> Send(WebApplication node, Buy command) =>
        InProcessRaftCluster.MediatorOf(node).SendAsync(command, TestToken).InTimeAsync();

    internal static void Configure(WebApplicationBuilder builder) => builder.Services
        .AddReplicatedStore()
        .AddOutboxProcessor()
        .AddSingleton<Listener>()
        .AddShop()
        .AddForwardToLeaderBehavior<Buy, string>()
        .AddNotificationHandler<Bought, BoughtHandler>();

    /// <summary>Remembers when the notifications arrived.</summary>
    internal sealed class Listener
    {
        public ConcurrentQueue<long> Times { get; } = [];
    }

    [NotRegistered]
    internal sealed class BoughtHandler(Listener listener) : INotificationHandler<Bought>
    {
        public ValueTask HandleAsync(Bought notification, CancellationToken cancellationToken)
        {
            listener.Times.Enqueue(Stopwatch.GetTimestamp());
            return ValueTask.CompletedTask;
        }
    }
}
