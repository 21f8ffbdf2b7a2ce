using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Engines.Tests.Harness;
using Catga.TestKit.Waiting;
using DotNext.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using IDotNextFailureDetector = DotNext.Diagnostics.IFailureDetector;

namespace Catga.Engines.Tests.DotNext;

[Trait("Kind", "Elections")]
public sealed class MembershipTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_nodes_join_at_the_same_time_without_a_call()
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication[] first = await nodes.StartAllAsync(2, Register);

        WebApplication[] joined = await Task.WhenAll(nodes.StartAsync(2, members: 2, Join), nodes.StartAsync(3, members: 2, Join));

        await Task.WhenAll(first.Concat(joined).Select(node => WatchUntilAsync(node, count: 4)));
        await Task.WhenAll(joined.Select(node => ManuallyStartedTestCluster.CoordinatorOf(node).WaitForLeaderAsync(TestToken).AsTask().InTimeAsync()));
    }

    [Fact]
    public async Task A_watcher_that_started_earlier_gets_each_added_and_removed_member()
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication[] first = await nodes.StartAllAsync(2, Register);
        IClusterMembership membership = first[0].Services.GetRequiredService<IClusterMembership>();
        Task growing = Task.WhenAll(first.Select(node => WatchUntilAsync(node, count: 3)));
        WebApplication third = await nodes.StartAsync(2, members: 2, Join);

        Assert.Null((await membership.AddAsync(nodes.Endpoints[2], TestToken).InTimeAsync()).Error);
        await growing;
        Task shrinking = Task.WhenAll(first.Select(node => WatchUntilAsync(node, count: 2)));
        string name = ManuallyStartedTestCluster.CoordinatorOf(third).NodeId;
        await nodes.StopAsync(third);
        Assert.Null((await membership.RemoveAsync(name, TestToken).InTimeAsync()).Error);
        await shrinking;
    }

    [Fact]
    public async Task The_failure_detector_of_DotNext_removes_a_stopped_member_and_the_same_leader_adds_it_again()
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication[] all = await nodes.StartAllAsync(3, builder =>
        {
            Register(builder);
            builder.Services.AddSingleton<Func<TimeSpan, IRaftClusterMember, IDotNextFailureDetector>>(
                static (estimate, _) => new PhiAccrualFailureDetector(estimate)
                {
                    AcceptableHeartbeatPause = TimeSpan.FromSeconds(3),
                    TreatUnknownValueAsUnhealthy = false,
                });
        });
        WebApplication leader = await nodes.WaitForLeaderAsync();
        int stopped = Array.FindIndex(all, node => node != leader);
        await ManuallyStartedTestCluster.CoordinatorOf(all[stopped]).WaitForLeaderAsync(TestToken).AsTask().InTimeAsync();
        await Poll.UntilAsync(
            "the detector has seen the member respond", () => ManuallyStartedTestCluster.CoordinatorOf(all[stopped]).Status.CommitIndex > 0);

        await nodes.StopAsync(all[stopped]);
        await WatchUntilAsync(leader, count: 2);
        WebApplication returned = await nodes.StartAsync(stopped, members: 3, Join);

        await WatchUntilAsync(leader, count: 3);
        await ManuallyStartedTestCluster.CoordinatorOf(returned).WaitForLeaderAsync(TestToken).AsTask().InTimeAsync();
    }

    private static void Register(WebApplicationBuilder builder) => builder.Services.AddDotNextEngine().AddCatgaCluster();

    private static void Join(WebApplicationBuilder builder)
    {
        builder.Configuration["Cluster:JoinsExisting"] = "true";
        Register(builder);
    }

    private static Task WatchUntilAsync(WebApplication node, int count) =>
        node.Services.GetRequiredService<IClusterMembership>().WatchAsync(TestToken)
            .FirstAsync(members => members.Count == count, TestToken).AsTask().InTimeAsync();
}
