using Catga;
using Catga.Cluster;

namespace OrderSystem.Carriers;

/// <summary>Follows the parcels of one carrier. Each carrier has one such task, on one of the nodes.</summary>
internal sealed partial class CarrierFeed(ILogger<CarrierFeed> logger) : IKeyedTask
{
    public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        // A real shop would ask the carrier here, and send a command for each parcel that has arrived.
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(10));
        while (await timer.WaitForNextTickAsync(cancellationToken))
            LogPoll(key);
    }

    [LoggerMessage(LogLevel.Debug, "Asking {Carrier} for news of its parcels")]
    private partial void LogPoll(string carrier);
}
