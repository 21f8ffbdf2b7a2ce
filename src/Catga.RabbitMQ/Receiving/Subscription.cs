using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The channel on which the queues of the service deliver their messages.</summary>
/// <param name="channel">The channel.</param>
/// <param name="acknowledgements">The acknowledgements of that channel.</param>
/// <param name="consumers">The consumer for each queue.</param>
internal sealed class Subscription(
    IChannel channel, Acknowledgements acknowledgements, Dictionary<string, AsyncEventingBasicConsumer> consumers)
{
    /// <summary>Asks each queue for deliveries, and waits until it has agreed.</summary>
    internal async Task ConsumeAsync(CancellationToken cancellationToken)
    {
        foreach ((string queue, AsyncEventingBasicConsumer consumer) in consumers)
            await channel.BasicConsumeAsync(queue, autoAck: false, consumer, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until the queues have all acknowledgements, so that the connection can be closed.</summary>
    /// <remarks>
    /// While a quorum queue has 32 acknowledgements to store, the broker holds further ones back, and it drops them if
    /// the channel closes. The queue accepts a new consumer only after it has stored what came before. Cancelling the
    /// old one would wait too, but another replica could then get later messages before the unfinished ones return.
    /// </remarks>
    internal async Task FlushAsync()
    {
        await acknowledgements.Sent.ConfigureAwait(false);
        await channel.BasicQosAsync(prefetchSize: 0, prefetchCount: 1, global: false).ConfigureAwait(false);
        await ConsumeAsync(CancellationToken.None).ConfigureAwait(false);
    }
}
