using Catga.Cluster;

namespace OrderSystem.Hosting;

/// <summary>Waits at startup until a single node is the leader, so that it can serve the first request.</summary>
internal sealed class LeadsWhenStarted(IClusterCoordinator coordinator) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) =>
        coordinator.WaitForLeadershipAsync(cancellationToken).AsTask();

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
