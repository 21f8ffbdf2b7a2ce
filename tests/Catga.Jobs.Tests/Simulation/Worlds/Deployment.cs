namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>A store, and the way in which processes start on it.</summary>
internal abstract class Deployment : IAsyncDisposable
{
    /// <summary>Whether a process that has ended can be replaced.</summary>
    internal virtual bool CanRestart => true;

    /// <summary>Whether time stands still while the processes compute, so that a bound on time can be checked.</summary>
    internal virtual bool HasExactTime => false;

    /// <summary>Creates the store for the first processes.</summary>
    internal virtual Task PrepareAsync(Replica[] replicas) => Task.CompletedTask;

    internal abstract Task StartAsync(Replica replica);

    internal abstract Task StopAsync(Replica replica, CancellationToken cancellationToken);

    /// <summary>Moves the scheduler and the relay to another process.</summary>
    internal abstract void FailOver();

    /// <summary>Lets the processes work, and then some time pass.</summary>
    internal abstract ValueTask AdvanceAsync();

    internal abstract Task<Effect[]> ReadEffectsAsync();

    public abstract ValueTask DisposeAsync();
}
