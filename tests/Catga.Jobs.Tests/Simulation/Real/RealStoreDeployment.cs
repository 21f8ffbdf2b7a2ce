using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Real;

/// <summary>A real store has threads of its own, so the seed chooses the faults, but not the whole history.</summary>
internal abstract class RealStoreDeployment(SimulationContext world) : SimulationDeployment
{
    protected static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly PeriodicTimer _steps = new(TimeSpan.FromMilliseconds(6));

    protected SimulationContext World => world;

    internal override async ValueTask AdvanceAsync()
    {
        await _steps.WaitForNextTickAsync();

        // Simulated time advances only as fast as the store responds on this machine.
        await KeepPaceAsync();
        for (TimeSpan limit = world.Time.Now + Step; world.Time.Advance(limit) is { } fire;)
            _ = Task.Run(fire);
    }

    public override ValueTask DisposeAsync()
    {
        _steps.Dispose();
        return default;
    }

    protected abstract Task KeepPaceAsync();
}
