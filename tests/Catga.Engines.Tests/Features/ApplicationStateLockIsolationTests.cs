using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Engines.Tests.Harness;
using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.Store;
using Catga.Testing;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.Features;

/// <summary>An application's own replicated state beside the cluster's locks.</summary>
[Trait("Kind", "Elections")]
public sealed class ApplicationStateLockIsolationTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_lock_from_a_follower_adds_no_command_to_the_state_and_tokens_rise()
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication[] all = await nodes.StartAllAsync(3, static builder => Register(builder.Services, acceptsAll: true));
        WebApplication leader = await nodes.WaitForLeaderAsync();
        WebApplication follower = all.First(node => node != leader);

        FencingToken first = await LockAsync(follower.Services);
        await ProposeAsync(leader.Services, 7, 7);
        FencingToken second = await LockAsync(follower.Services);

        Assert.True(first < second);
        foreach (WebApplication node in all)
            Assert.Equal(["0707"], await ReadAsync(node.Services));
    }

    [Fact]
    public async Task A_lock_in_a_test_cluster_adds_no_command_to_the_state()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(static services => Register(services, acceptsAll: true), cancellationToken: TestToken);

        Task<FencingToken> locking = LockAsync(cluster.Leader.Services);
        await cluster.RunUntilAsync(() => locking.IsCompleted);
        await locking;

        Assert.Empty(await ReadAsync(cluster.Leader.Services));
    }

    // Earlier releases wrote the byte 1 for each lock. It is also a valid command for some applications.
    [Theory]
    [InlineData(false, "0707")]
    [InlineData(true, "01 0707")]
    public async Task A_log_with_the_fencing_command_of_an_earlier_release_opens(bool acceptsAll, string expected)
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication earlier = (await nodes.StartAllAsync(1, static builder => Register(builder.Services, acceptsAll: true)))[0];
        await ProposeAsync(earlier.Services, 1);
        await ProposeAsync(earlier.Services, 7, 7);
        await nodes.StopAsync(earlier);

        WebApplication node = (await nodes.StartAllAsync(1, builder => Register(builder.Services, acceptsAll)))[0];

        Assert.Equal(expected, string.Join(' ', await ReadAsync(node.Services)));
        Assert.Equal(!acceptsAll, nodes.Log.Lines.Any(line => line.Contains("consists of the byte 1")));
        Assert.DoesNotContain(nodes.Log.Lines, line => line.Contains("CATGA7945"));
    }

    [Theory]
    [InlineData("store first")]
    [InlineData("store last")]
    [InlineData("DotNext")]
    public async Task A_state_that_cannot_get_the_log_fails_the_startup(string setup)
    {
        await using ManuallyStartedTestCluster nodes = new();

        Task start = nodes.StartAsync(0, members: 1, builder =>
        {
            if (setup == "store first")
                builder.Services.AddReplicatedStore();
            Register(builder.Services, acceptsAll: true);
            _ = setup == "DotNext" ? builder.Services.AddDotNextEngine() : builder.Services.AddReplicatedStore();
        });

        Assert.StartsWith("CATGA7945", (await Assert.ThrowsAsync<InvalidOperationException>(() => start)).Message);
    }

    private static void Register(IServiceCollection services, bool acceptsAll) =>
        services.AddSingleton<IReplicatedState>(new CommandList(acceptsAll)).WithCluster();

    private static async Task<FencingToken> LockAsync(IServiceProvider node)
    {
        await using DistributedLock? held =
            await node.GetRequiredService<IClusterCoordinator>().Locks.TryAcquireAsync("printer", Deadline.Default);
        return held!.FencingToken;
    }

    private static async Task ProposeAsync(IServiceProvider node, params byte[] command) =>
        Assert.IsType<ProposalOutcome.Applied>(await node.GetRequiredService<IRaftHost>().ProposeAsync(command, TestToken));

    private static async Task<string[]> ReadAsync(IServiceProvider node)
    {
        Assert.Null(await node.GetRequiredService<IRaftHost>().AwaitReadIndexAsync(TestToken));
        return [.. ((CommandList)node.GetRequiredService<IReplicatedState>()).Commands];
    }

    private sealed class CommandList(bool acceptsAll) : IReplicatedState
    {
        public List<string> Commands { get; } = [];

        public object? Apply(LogIndex index, ReadOnlyMemory<byte> command)
        {
            if (command.Length != 2 && !acceptsAll)
                throw new InvalidDataException("A command has two bytes.");
            Commands.Add(Convert.ToHexString(command.Span));
            return null;
        }

        public IStateSnapshot TakeSnapshot() => throw new NotSupportedException("The logs of these tests stay short.");

        public void Restore(Stream content) => throw new NotSupportedException("The logs of these tests stay short.");
    }
}
