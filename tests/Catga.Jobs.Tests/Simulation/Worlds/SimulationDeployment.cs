namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>A store, and the code that starts processes on it.</summary>
internal abstract class SimulationDeployment : IAsyncDisposable
{
    /// <summary>Whether a process that has ended can be replaced.</summary>
    internal virtual bool CanRestart => true;

    /// <summary>Whether the clock stands still while the processes compute, so that time limits can be checked.</summary>
    internal virtual bool HasExactTime => false;

    /// <summary>Creates the store for the first processes.</summary>
    internal virtual Task PrepareAsync(SimulatedProcess[] replicas) => Task.CompletedTask;

    internal abstract Task StartAsync(SimulatedProcess replica);

    internal abstract Task StopAsync(SimulatedProcess replica, CancellationToken cancellationToken);

    /// <summary>Moves the scheduler and the relay to another process.</summary>
    internal abstract void FailOver();

    /// <summary>Lets the processes work, and then advances the clock.</summary>
    internal abstract ValueTask AdvanceAsync();

    internal abstract Task<Effect[]> ReadEffectsAsync();

    public abstract ValueTask DisposeAsync();
}
