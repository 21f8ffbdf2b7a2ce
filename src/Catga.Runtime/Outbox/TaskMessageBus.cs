using Catga.Messaging;

namespace Catga.Outbox;

/// <summary>The bus of a singleton task beside the built-in relay. It skips what that relay publishes.</summary>
internal sealed class TaskMessageBus(IMessageBus bus, CustomRelayMonitor monitor) : IMessageBus
{
    public ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default) =>
        monitor.SkipsPublishing(envelope) ? default : bus.PublishAsync(envelope, cancellationToken);
}
