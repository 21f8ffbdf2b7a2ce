using Catga.Cluster.DependencyInjection;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

public sealed class AdvanceUntilTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Func<TimeProvider, Task> _work = static _ => Task.CompletedTask;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_clock_waits_for_a_slow_command_from_the_leader_or_a_follower(int sender)
    {
        _work = _ => _gate.Task;
        await using TestCluster cluster = await StartAsync();
        long start = cluster.Clock.GetTimestamp();
        int checks = 0;

        Task<CatgaResult<Unit>> sending = cluster.Nodes[sender].SendAsync(new Bake());
        await cluster.AdvanceUntilAsync(() => ++checks == 20, Hour);
        _gate.SetResult();

        Assert.Null((await sending).Error);
        Assert.InRange(cluster.Clock.GetElapsedTime(start), TimeSpan.Zero, Hour / 2);
    }

    [Fact]
    public async Task A_handler_that_awaits_the_clock_finishes()
    {
        _work = static async clock =>
        {
            using PeriodicTimer timer = new(Hour * 100, clock);
            await timer.WaitForNextTickAsync();
        };
        await using TestCluster cluster = await StartAsync();

        Task<CatgaResult<Unit>> sending = cluster.Leader.SendAsync(new Bake());
        await cluster.AdvanceUntilAsync(() => sending.IsCompleted, Hour);

        Assert.Null((await sending).Error);
    }

    [Fact]
    public async Task Waiting_for_the_nodes_does_not_use_up_the_timeout()
    {
        _work = _ => _gate.Task;
        await using TestCluster cluster = await StartAsync();
        long start = cluster.Clock.GetTimestamp();

        Task<CatgaResult<Unit>> sending = cluster.Leader.SendAsync(new Bake());
        await cluster.AdvanceUntilAsync(() => cluster.Clock.GetElapsedTime(start) >= Hour, Hour, TimeSpan.FromMilliseconds(50));
        _gate.SetResult();

        Assert.Null((await sending).Error);
    }

    private Task<TestCluster> StartAsync() => TestCluster.StartAsync(
        services => services.AddCatga().AddSingleton(this)
            .AddRequestHandler<Bake, Unit, BakeHandler>().AddForwardToLeaderBehavior<Bake, Unit>(),
        nodes: 2,
        TestContext.Current.CancellationToken);

    internal sealed record Bake : ICommand;

    [NotRegistered]
    private sealed class BakeHandler(AdvanceUntilTests test, TimeProvider clock) : IRequestHandler<Bake, Unit>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Bake request, CancellationToken cancellationToken)
        {
            await test._work(clock);
            return Unit.Value;
        }
    }
}
