using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

public sealed class LeaderLockTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_leader_gets_a_leader_lock_and_it_ends_with_the_leadership()
    {
        await using TestCluster cluster = await StartAsync();
        Task<DistributedLock?> asked = AcquireIfLeaderAsync(cluster.Leader);
        await cluster.RunUntilAsync(() => asked.IsCompleted, TimeSpan.FromMilliseconds(100));
        await using DistributedLock held = (await asked)!;
        bool wasValid = held.IsValid;
        Task<DistributedLock?> waiting = AcquireIfLeaderAsync(cluster.Leader);

        DistributedLock? onFollower = await AcquireIfLeaderAsync(cluster.Followers[0]);
        cluster.Elect(cluster.Followers[0]);

        Assert.Equal((true, false), (wasValid, held.IsValid));
        Assert.Null(onFollower);
        Assert.Null(await waiting);
    }

    [Fact]
    public async Task An_infinite_timeout_waits_until_the_holder_releases_the_lock()
    {
        await using TestCluster cluster = await StartAsync();
        Task<DistributedLock?> first = AcquireAsync(cluster.Leader);
        await cluster.RunUntilAsync(() => first.IsCompleted, TimeSpan.FromMilliseconds(100));
        Task<DistributedLock?> second = AcquireAsync(cluster.Followers[0]);

        await (await first)!.DisposeAsync();

        await using DistributedLock? held = await second;
        Assert.True(held?.FencingToken > (await first)!.FencingToken);

        static Task<DistributedLock?> AcquireAsync(TestNode node) => node.Services.GetRequiredService<IClusterLocks>()
            .TryAcquireAsync("invoices", Timeout.InfiniteTimeSpan, TestToken).AsTask();
    }

    private static Task<TestCluster> StartAsync() =>
        TestCluster.StartAsync(services => services.AddCatga(), cancellationToken: TestToken);

    private static Task<DistributedLock?> AcquireIfLeaderAsync(TestNode node) => DistributedLock.TryAcquireAsync(
        node.Services.GetRequiredService<IClusterCoordinator>(), "invoices", Timeout.InfiniteTimeSpan, TestToken).AsTask();
}
