using System.Threading.Channels;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Logging.Abstractions;
using NSubstitute;

namespace Catga.Cluster.Tests.Testing;

public sealed class SubstituteCoordinatorTests
{
    private readonly IClusterCoordinator _coordinator = Substitute.For<IClusterCoordinator>();
    private volatile bool _isLeader = true;

    public SubstituteCoordinatorTests() => _coordinator.IsLeader.Returns(_ => _isLeader);

    [Fact]
    public async Task The_leader_gets_a_lock_that_excludes_other_callers_until_it_is_disposed()
    {
        DistributedLock? first = await AcquireAsync();
        (bool? wasValid, DistributedLock? second) = (first?.IsValid, await AcquireAsync());

        await first!.DisposeAsync();

        await using DistributedLock? third = await AcquireAsync();
        Assert.Equal((true, null, false), (wasValid, second, first.IsValid));
        Assert.True(third?.FencingToken > first.FencingToken);
    }

    [Fact]
    public async Task A_follower_gets_no_lock()
    {
        _isLeader = false;

        Assert.Null(await AcquireAsync());
    }

    [Fact]
    public async Task A_lock_is_lost_when_the_substitute_raises_the_end_of_its_leadership()
    {
        await using DistributedLock? held = await AcquireAsync();

        _coordinator.LeadershipChanged += Raise.Event<Action<bool>>(false);

        Assert.False(held!.IsValid);
    }

    [Fact]
    public async Task Both_lock_calls_share_the_locks_that_a_test_provides()
    {
        _coordinator.Locks.Returns(new InMemoryLocks());

        await using DistributedLock? held = await _coordinator.Locks.TryAcquireAsync("seat", TimeSpan.Zero, TestContext.Current.CancellationToken);

        Assert.True(held?.IsValid);
        Assert.Null(await AcquireAsync());
    }

    [Fact]
    public async Task A_singleton_task_runs_whenever_the_substitute_leads()
    {
        using Watchman task = new(_coordinator);
        await task.StartAsync(TestContext.Current.CancellationToken);
        CancellationToken first = await task.Starts.Reader.ReadAsync(Deadline.Token);

        _isLeader = false;
        await Poll.UntilAsync(() => first.IsCancellationRequested);
        _isLeader = true;

        Assert.False((await task.Starts.Reader.ReadAsync(Deadline.Token)).IsCancellationRequested);
        await task.StopAsync(TestContext.Current.CancellationToken);
    }

    private ValueTask<DistributedLock?> AcquireAsync() => DistributedLock.TryAcquireAsync(_coordinator, "seat", TimeSpan.Zero);

    private sealed class Watchman(IClusterCoordinator coordinator) : SingletonTaskRunner(coordinator, NullLogger.Instance)
    {
        public Channel<CancellationToken> Starts { get; } = Channel.CreateUnbounded<CancellationToken>();

        protected override string TaskName => "watchman";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            await Starts.Writer.WriteAsync(cancellationToken, cancellationToken);
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }
}
