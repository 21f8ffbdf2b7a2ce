using Catga.Cluster;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.Shops;

/// <summary>A task that runs as long as its node leads.</summary>
internal sealed class SampleSingletonTask(
    IClusterCoordinator coordinator, Stocktaking stocktaking, ILogger<SampleSingletonTask> logger)
    : SingletonTaskRunner(coordinator, logger)
{
    protected override string TaskName => "stocktaking";

    protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        stocktaking.Run = cancellationToken;
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }
}

/// <summary>Shows whether the task runs on a node.</summary>
internal sealed class Stocktaking
{
    public CancellationToken Run { get; set; } = new(canceled: true);

    public bool IsRunning => !Run.IsCancellationRequested;
}
