using Catga.Cluster;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.Logging;

namespace RelayNode;

internal sealed class PollingRelay(
    IClusterCoordinator cluster, IOutboxStore outbox, IMessageBus bus, ILogger<PollingRelay> logger)
    : SingletonTaskRunner(cluster, logger)
{
    protected override string TaskName => nameof(PollingRelay);

    protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            foreach (OutboxMessage message in await outbox.GetPendingAsync(max: 500, cancellationToken))
            {
                await bus.PublishAsync(message, cancellationToken);
                await outbox.MarkProcessedAsync(message.Id, cancellationToken);
            }
        }
    }
}
