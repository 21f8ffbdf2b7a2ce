using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;
using Catga.Service;
using Catga.Store;

namespace Catga.Jobs.Tests.Simulation.Real;

/// <summary>Three nodes with <c>WithReplicatedStore</c>. The faults are elections, frozen handlers and the loss of one node.</summary>
internal sealed class ReplicatedStoreDeployment(SimulationContext world) : RealStoreDeployment(world)
{
    private TestCluster _cluster = null!;

    internal override bool CanRestart => false;

    internal override async Task PrepareAsync(SimulatedProcess[] replicas)
    {
        Queue<SimulatedProcess> next = new(replicas);
        _cluster = await TestCluster.StartAsync(services => services
            .AddSingleton(next.Peek())
            .AddScoped<IEffects, Effects>()
            .AddWorkshop(next.Dequeue().Release)
            .WithReplicatedStore());
    }

    internal override Task StartAsync(SimulatedProcess replica)
    {
        TestNode node = _cluster.Nodes.Single(each => each.Services.GetRequiredService<SimulatedProcess>() == replica);
        (replica.Services, replica.Unwinds) = (node.Services, true);
        _ = replica.Ended.ContinueWith(_ => _cluster.Kill(node), TaskScheduler.Default);
        return Task.CompletedTask;
    }

    internal override Task StopAsync(SimulatedProcess replica, CancellationToken cancellationToken) => throw new NotSupportedException();

    internal override void FailOver()
    {
        _cluster.Elect(World.Choose([.. _cluster.Followers]));
        World.Note("Another node leads");
    }

    internal override async Task<Effect[]> ReadEffectsAsync()
    {
        IStoreReader store = (await _cluster.Leader.Services.GetRequiredService<IReplicatedStore>().ReadAsync()).GetValueOrThrow();
        return [.. store.Scan<Effect>("effects/", 1_000).Select(entry => entry.Value)];
    }

    public override async ValueTask DisposeAsync()
    {
        // If the cluster failed to start, disposal must not hide that exception.
        for (Task stopping = _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask; !stopping.IsCompleted;)
            await AdvanceAsync();
        await base.DisposeAsync();
    }

    protected override Task KeepPaceAsync() => Task.Run(() => _cluster.Clock.Advance(Step));

    private sealed class Effects(IStoreTransaction store) : IEffects
    {
        public void Add(Effect effect) => store.Put($"effects/{effect.Began}", effect);
    }
}
