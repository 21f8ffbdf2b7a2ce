using Microsoft.Extensions.Hosting;

namespace Catga.Engines.Tests.Hosts;

/// <summary>An application service that keeps its node's port closed until a test releases it.</summary>
internal sealed class StartupBlockingService : IHostedService
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the services before this one have started.</summary>
    public Task Reached => _reached.Task;

    public void End() => _ended.TrySetResult();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _reached.SetResult();
        return _ended.Task;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
